#include "programs/servers/members.hpp"

#include <fmt/format.h>

#include <charconv>
#include <optional>
#include <string_view>

namespace hearsay::programs {
namespace {

/// The node that a text names: "n3", "127.0.1.4:7946" or "3".
std::optional<NodeId> node_named(std::string_view text, const host::net::Directory& directory) {
  NodeId node = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), node);
  if (error == std::errc{} && end == text.data() + text.size() && node < directory.size()) return node;
  const std::optional<std::size_t> machine = directory.machine_in(text);
  return machine ? std::optional(static_cast<NodeId>(*machine)) : std::nullopt;
}

}  // namespace

Members::Members(const scenario::Ask& ask, const Cluster& cluster, Requests& requests,
                 history::History& history)
    : cluster_(cluster),
      history_(history),
      watcher_("members", ask, cluster, requests, {[this](const Matches& matches) { see(matches); }}) {}

void Members::see(const Matches& matches) {
  std::vector<bool> is_named(cluster_.nodes());
  for (const std::string& text : matches.found)
    if (const std::optional<NodeId> about = node_named(text, cluster_.directory())) {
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
    if (pair.second == node && history_.believes_alive(pair.first, node) &&
        !node_named(name, cluster_.directory()))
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
  if (!has_found_) return watcher_.why_nothing("the name or the address of a node");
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
