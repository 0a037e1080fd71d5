#include "programs/servers/members.hpp"

#include <fmt/format.h>

#include <cctype>
#include <charconv>

namespace hearsay::programs {

std::optional<NodeId> node_named(std::string_view text, const host::net::Directory& directory) {
  NodeId node = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), node);
  if (error == std::errc{} && end == text.data() + text.size() && node < directory.size()) return node;
  const std::optional<std::size_t> machine = directory.machine_in(text);
  return machine ? std::optional(static_cast<NodeId>(*machine)) : std::nullopt;
}

Members::Members(const scenario::Ask& ask, const Machines& machines, Calls& calls, EventLog& events)
    : machines_(machines),
      events_(events),
      beliefs_(machines.nodes()),
      lookout_("members", ask, machines, calls, {[this](const Sight& sight) { see(sight); }}) {}

void Members::see(const Sight& sight) {
  std::vector<bool> is_named(machines_.nodes());
  for (const std::string& text : sight.found)
    if (const std::optional<NodeId> about = node_named(text, machines_.directory()))
      is_named[*about] = has_found_ = true;
  for (NodeId about = 0; about < machines_.nodes(); ++about)
    if (sight.is_whole || is_named[about]) believe(sight.node, about, is_named[about] && !sight.is_gone);
}

void Members::believe(NodeId node, NodeId about, bool is_alive) {
  using Kind = measure::Event::Kind;
  if (!beliefs_.believes(node, about, is_alive, machines_.run_time()) || !machines_.has_begun()) return;
  events_.add({.at = machines_.run_time(),
               .kind = is_alive ? Kind::believes_alive : Kind::believes_dead,
               .from = node,
               .to = about});
}

std::vector<NodeId> Members::mute() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < machines_.nodes(); ++node)
    if (!lookout_.failure(node).empty()) nodes.push_back(node);
  return nodes;
}

std::string Members::why_apart() const {
  if (!has_found_) return lookout_.why_nothing("the name or the address of a node");
  for (NodeId node = 0; node < machines_.nodes(); ++node) {
    const std::vector<NodeId> unseen = beliefs_.dead_to(node);
    if (unseen.empty()) continue;
    const std::string& failure = lookout_.failure(node);
    return fmt::format(
        "node {} does not see node{} {}{}{}{}", node, unseen.size() == 1 ? "" : "s", fmt::join(unseen, ", "),
        failure.empty() ? "" : "; \"members\" failed there: ", failure, machines_.log(node).tail());
  }
  return "";
}

}  // namespace hearsay::programs
