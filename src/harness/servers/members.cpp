#include "harness/servers/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "harness/servers/names.hpp"
#include "history/views.hpp"

namespace hearsay::harness {

Members::Members(const scenario::Server& server, const Cluster& cluster, Requests& requests,
                 history::History& history)
    : first_(server.members.value()),
      cluster_(cluster),
      has_identities_(server.identity.has_value()),
      history_(history),
      watcher_("members", Watcher::single(&scenario::Server::members), cluster, requests,
               {[this](const Matches& matches) { see(matches); }}) {}

std::vector<bool> Members::apart() const {
  return history::apart_from_most(
      cluster_.nodes(), [this](NodeId node) { return is_in(node); },
      [this](NodeId node, NodeId about) { return history_.sees_alive(node, about); });
}

bool Members::has_formed() const {
  return first_.is_partial ? !std::ranges::contains(apart(), true) : history_.do_all_see_all();
}

void Members::see(const Matches& matches) {
  if (has_identities_) note_listed(matches);
  std::vector<bool> is_named(cluster_.nodes());
  for (const std::string& text : matches.found)
    if (const std::optional<NodeId> about = node_named(text, watcher_.ask(matches.node).names, cluster_);
        about && !cluster_.identities().is_earlier(text) &&
        !is_about_an_earlier_incarnation(matches, *about)) {
      is_named[*about] = has_found_ = true;
      names_[{matches.node, *about}] = text;
    } else if (!about && has_identities_ && unknown_names_.insert(text).second && history_.has_begun()) {
      new_unknown_names_.push_back(text);
    }
  for (NodeId about = 0; about < cluster_.nodes(); ++about)
    if (matches.is_complete || is_named[about])
      set_view(matches.node, about, is_named[about] && !matches.is_gone);
  if (!first_.is_partial && !cluster_.identities().is_awaited(matches.node))
    see_itself(matches, is_named[matches.node]);
}

/// A membership report may name the peer's incarnation, by a token that changes with each restart. Records
/// the token that `matches` gives for the peer `about`, and returns whether the reporting node has already
/// given a newer one. The caller ignores such a report, even if a late packet revives the old incarnation for
/// a while.
bool Members::is_about_an_earlier_incarnation(const Matches& matches, NodeId about) {
  if (matches.incarnation.empty()) return false;
  std::vector<std::string>& reported_incarnations = incarnations_[{matches.node, about}];
  if (!matches.is_gone && !std::ranges::contains(reported_incarnations, matches.incarnation)) {
    reported_incarnations.push_back(matches.incarnation);
    note_incarnation(about, matches.incarnation);
  }
  return !reported_incarnations.empty() && reported_incarnations.back() != matches.incarnation &&
         std::ranges::contains(reported_incarnations, matches.incarnation);
}

/// Handles the first report, by any node, of an incarnation of the node `about`. That incarnation is newer
/// than all that were first reported before the last restart of `about`. So each view that still has one of
/// those is marked as outdated.
void Members::note_incarnation(NodeId about, const std::string& incarnation) {
  if (!starts_before_.emplace(std::pair(about, incarnation), starts_[about]).second) return;
  for (const auto& [pair, reported_incarnations] : incarnations_)
    if (pair.second == about && !reported_incarnations.empty() &&
        starts_before_.at({about, reported_incarnations.back()}) < starts_[about])
      note_outdated(pair.first, about);
}

void Members::note_outdated(NodeId node, NodeId about) {
  if (node != about && history_.sees_alive(node, about))
    history_.add(history::ViewChange{cluster_.run_time(), node, about, false, true});
}

void Members::set_view(NodeId node, NodeId about, bool is_alive) {
  if (about == node || !history_.node_requirements(about).is_member) return;
  const bool is_first = reported_pairs_.emplace(node, about).second;
  if (history_.sees_alive(node, about) != is_alive || is_first)
    history_.add(history::ViewChange{cluster_.run_time(), node, about, is_alive});
}

void Members::note_listed(const Matches& matches) {
  std::set<std::string>& listed = listed_[matches.node];
  if (matches.is_complete) listed.clear();
  for (const std::string& text : matches.found)
    if (matches.is_gone)
      listed.erase(text);
    else
      listed.insert(text);
  detect_ghosts(matches.node);
}

void Members::detect_ghosts(NodeId node) {
  const Identities& identities = cluster_.identities();
  std::set<std::string> now;
  for (const std::string& text : listed_[node])
    if (identities.is_earlier(text)) now.insert(text);
  const std::set<std::string> before = std::exchange(ghosts_[node], now);
  std::vector<std::string> changed;
  std::ranges::set_symmetric_difference(before, now, std::back_inserter(changed));
  for (const std::string& text : changed)
    history_.add(history::GhostViewChange{cluster_.run_time(), node, identities.owner_of(text).value(), text,
                                          now.contains(text)});
}

void Members::identified(NodeId node) {
  const Identities& identities = cluster_.identities();
  const std::string identity = identities.last_of(node);
  for (const auto& [other, listed] : listed_) {
    if (listed.contains(identity)) {
      has_found_ = true;
      names_[{other, node}] = identity;
      set_view(other, node, true);
    } else if (const auto name = names_.find({other, node});
               name != names_.end() && identities.is_earlier(name->second)) {
      note_outdated(other, node);
    }
    detect_ghosts(other);
  }
}

/// Records when a node stops or resumes listing itself. That counts only for a node that has listed itself
/// together with a peer: many programs list only their peers, and some list themselves only while they are
/// alone.
void Members::see_itself(const Matches& matches, bool is_named) {
  const NodeId node = matches.node;
  Self& self = selves_[node];
  const std::optional<bool> before = self.is_listed;
  if (matches.is_complete || is_named) self.is_listed = is_named && !matches.is_gone;
  for (NodeId other = 0; other < cluster_.nodes(); ++other)
    self.is_usual |= self.is_listed == true && history_.sees_alive(node, other);
  if (self.is_usual && self.is_listed != before)
    history_.add(history::SelfViewChange{cluster_.run_time(), node, self.is_listed == true});
}

void Members::started(NodeId node) {
  ++starts_[node];
  for (const auto& [pair, name] : names_)
    if (pair.second == node && history_.sees_alive(pair.first, node) &&
        !node_named(name, watcher_.ask(pair.first).names, cluster_))
      history_.add(history::ViewChange{cluster_.run_time(), pair.first, node, false});
}

void Members::went_down(NodeId node) {
  watcher_.stop(node);
  selves_[node].is_listed.reset();
  if (has_identities_) note_listed({.node = node, .is_complete = true});
  std::erase_if(incarnations_, [node](const auto& each) { return each.first.first == node; });
  std::erase_if(reported_pairs_, [node](const auto& each) { return each.first == node; });
}

std::vector<NodeId> Members::unresponsive_nodes() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (!watcher_.failure(node).empty()) nodes.push_back(node);
  return nodes;
}

std::string Members::why_apart() const {
  // Suspect the pattern only if the user wrote it. The built-in pattern of a known server is correct.
  if (!has_found_ && !scenario::is_recognized(cluster_.server(cluster_.first())))
    return watcher_.why_nothing(
        has_identities_ ? "the identity, the name or the address of a node"
        : first_.names.empty()
            ? R"(the name or the address of a node; "names" can say what the program calls its nodes, and "identity" how to ask them for that)"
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
          !history_.sees_alive(node, about))
        unseen.push_back(about);
    if (unseen.empty()) continue;
    const std::string& failure = watcher_.failure(node);
    const std::string name = cluster_.in_words({node});
    return fmt::format(
        "{} does not see {}{}{}", has_found_ || !failure.empty() ? name : name + " has no peers: it",
        cluster_.in_words({unseen.begin(), unseen.end()}),
        !failure.empty() ? "; \"members\" failed there: " + failure
        : unseen.size() + 1 < cluster_.nodes()
            ? R"(. If a node knows only some others by design, add view = "partial" to "members")"
            : "",
        cluster_.log(node).tail());
  }
  return "";
}

}  // namespace hearsay::harness
