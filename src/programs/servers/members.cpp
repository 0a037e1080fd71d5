#include "programs/servers/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "programs/history/views.hpp"
#include "programs/servers/names.hpp"

namespace hearsay::programs {

Members::Members(const scenario::Ask& first, const Cluster& cluster, Requests& requests,
                 history::History& history)
    : first_(first),
      cluster_(cluster),
      history_(history),
      watcher_("members", Watcher::single(&scenario::Server::members), cluster, requests,
               {[this](const Matches& matches) { see(matches); }}) {}

std::vector<bool> Members::apart() const {
  std::vector<bool> has_joined(cluster_.nodes());
  for (NodeId node = 0; node < cluster_.nodes(); ++node) has_joined[node] = is_in(node);
  return history::apart_from_most(
      has_joined, [this](NodeId node, NodeId about) { return history_.believes_alive(node, about); });
}

bool Members::has_formed() const {
  return first_.is_partial ? std::ranges::count(apart(), true) == 0 : history_.do_all_believe_all();
}

void Members::see(const Matches& matches) {
  std::vector<bool> is_named(cluster_.nodes());
  for (const std::string& text : matches.found)
    if (const std::optional<NodeId> about = node_named(text, watcher_.ask(matches.node).names, cluster_)) {
      is_named[*about] = has_found_ = true;
      names_[{matches.node, *about}] = text;
    }
  for (NodeId about = 0; about < cluster_.nodes(); ++about) {
    const bool is_alive = is_named[about] && !matches.is_gone;
    if ((!matches.is_whole && !is_named[about]) || about == matches.node || !history_.duties(about).is_member)
      continue;
    const bool is_first = told_.emplace(matches.node, about).second;
    if (history_.believes_alive(matches.node, about) != is_alive || is_first)
      history_.add(history::Belief{cluster_.run_time(), matches.node, about, is_alive});
  }
  if (!first_.is_partial) see_itself(matches, is_named[matches.node]);
}

/// Many programs list only their peers, and some list themselves only while they are alone.
void Members::see_itself(const Matches& matches, bool is_named) {
  const NodeId node = matches.node;
  Self& self = selves_[node];
  const std::optional<bool> before = self.is_listed;
  if (matches.is_whole || is_named) self.is_listed = is_named && !matches.is_gone;
  for (NodeId other = 0; other < cluster_.nodes(); ++other)
    self.is_usual |= self.is_listed == true && history_.believes_alive(node, other);
  if (self.is_usual && self.is_listed != before)
    history_.add(history::SelfBelief{cluster_.run_time(), node, self.is_listed == true});
}

void Members::started(NodeId node) {
  for (const auto& [pair, name] : names_)
    if (pair.second == node && history_.believes_alive(pair.first, node) &&
        !node_named(name, watcher_.ask(pair.first).names, cluster_))
      history_.add(history::Belief{cluster_.run_time(), pair.first, node, false});
}

void Members::went_down(NodeId node) {
  watcher_.stop(node);
  selves_[node].is_listed.reset();
  std::erase_if(told_, [node](const auto& each) { return each.first == node; });
}

std::vector<NodeId> Members::mute() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (!watcher_.failure(node).empty()) nodes.push_back(node);
  return nodes;
}

std::string Members::why_apart() const {
  if (!has_found_)
    return watcher_.why_nothing(
        first_.names.empty()
            ? R"(the name or the address of a node; "names" can say what the program calls its nodes)"
            : "one of \"names\"");
  if (first_.is_partial) {
    const std::vector<bool> is_apart = apart();
    const auto node = static_cast<NodeId>(std::ranges::find(is_apart, true) - is_apart.begin());
    return fmt::format("the views do not connect node {} with most others{}", node,
                       cluster_.log(node).tail());
  }
  for (NodeId node = 0; node < cluster_.nodes(); ++node) {
    std::vector<NodeId> unseen;
    for (NodeId about = 0; about < cluster_.nodes(); ++about)
      if (about != node && watcher_.watches(node) && is_in(node) && is_in(about) &&
          !history_.believes_alive(node, about))
        unseen.push_back(about);
    if (unseen.empty()) continue;
    const std::string& failure = watcher_.failure(node);
    return fmt::format(
        "node {} does not see node{} {}{}{}{}", node, unseen.size() == 1 ? "" : "s", fmt::join(unseen, ", "),
        failure.empty() ? "" : "; \"members\" failed there: ", failure, cluster_.log(node).tail());
  }
  return "";
}

}  // namespace hearsay::programs
