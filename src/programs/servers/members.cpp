#include "programs/servers/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "history/views.hpp"

namespace hearsay::programs {

Members::Members(const scenario::Ask& ask, const Cluster& cluster, Requests& requests,
                 history::History& history)
    : ask_(ask),
      cluster_(cluster),
      history_(history),
      watcher_("members", ask, cluster, requests, {[this](const Matches& matches) { see(matches); }}) {}

/// The node that a text names: "n3", "127.0.1.4:7946" or "3"; on one host also "localhost:7003" or "7003".
std::optional<NodeId> Members::node_named(std::string_view text) const {
  for (NodeId node = 0; !ask_.names.empty() && node < cluster_.nodes(); ++node)
    if (text == scenario::filled(ask_.names, cluster_.filling(node, {}))) return node;
  if (!ask_.names.empty()) return {};
  const auto number_in = [](std::string_view digits) {
    std::uint16_t number = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return error == std::errc{} && end == digits.data() + digits.size() ? std::optional(number)
                                                                        : std::nullopt;
  };
  if (const auto id = number_in(text); id && *id < cluster_.directory().size()) return *id;
  if (const auto machine = cluster_.directory().machine_in(text)) return static_cast<NodeId>(*machine);
  constexpr std::string_view kOfPort = "0123456789";
  text = text.substr(0, text.find_last_of(kOfPort) + 1);
  const auto port = number_in(text.substr(text.find_last_not_of(kOfPort) + 1));
  return port ? cluster_.node_at(*port) : std::nullopt;
}

std::vector<bool> Members::apart() const {
  std::vector<bool> has_joined(cluster_.nodes());
  for (NodeId node = 0; node < cluster_.nodes(); ++node) has_joined[node] = cluster_.has_joined(node);
  return history::apart_from_most(
      has_joined, [this](NodeId node, NodeId about) { return history_.believes_alive(node, about); });
}

bool Members::has_formed() const {
  return ask_.is_partial ? std::ranges::count(apart(), true) == 0 : history_.do_all_believe_all();
}

void Members::see(const Matches& matches) {
  std::vector<bool> is_named(cluster_.nodes());
  for (const std::string& text : matches.found)
    if (const std::optional<NodeId> about = node_named(text)) {
      is_named[*about] = has_found_ = true;
      names_[{matches.node, *about}] = text;
    }
  for (NodeId about = 0; about < cluster_.nodes(); ++about) {
    const bool is_alive = is_named[about] && !matches.is_gone;
    if ((!matches.is_whole && !is_named[about]) || about == matches.node) continue;
    const bool is_first = told_.emplace(matches.node, about).second;
    if (history_.believes_alive(matches.node, about) != is_alive || is_first)
      history_.add(history::Belief{cluster_.run_time(), matches.node, about, is_alive});
  }
}

void Members::started(NodeId node) {
  for (const auto& [pair, name] : names_)
    if (pair.second == node && history_.believes_alive(pair.first, node) && !node_named(name))
      history_.add(history::Belief{cluster_.run_time(), pair.first, node, false});
}

void Members::went_down(NodeId node) {
  watcher_.stop(node);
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
        ask_.names.empty()
            ? R"(the name or the address of a node; "names" can say what the program calls its nodes)"
            : "one of \"names\"");
  if (ask_.is_partial) {
    const std::vector<bool> is_apart = apart();
    const auto node = static_cast<NodeId>(std::ranges::find(is_apart, true) - is_apart.begin());
    return fmt::format("the views do not connect node {} with most others{}", node,
                       cluster_.log(node).tail());
  }
  for (NodeId node = 0; node < cluster_.nodes(); ++node) {
    std::vector<NodeId> unseen;
    for (NodeId about = 0; about < cluster_.nodes(); ++about)
      if (about != node && cluster_.has_joined(node) && cluster_.has_joined(about) &&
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
