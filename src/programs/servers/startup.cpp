#include "programs/servers/startup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"

namespace hearsay::programs {

Startup::Startup(const scenario::Server& server, Cluster& cluster, Requests& requests,
                 std::function<bool(NodeId)> ready)
    : cluster_(cluster),
      server_(server),
      requests_(requests),
      ready_(std::move(ready)),
      nodes_(cluster.nodes()) {
  if (server_.ready && server_.ready->form == scenario::Ask::Form::log)
    log_pattern_.emplace(server_.ready->match);
}

void Startup::hear(NodeId node, std::string_view line) {
  if (!log_pattern_ || !is_starting(node)) return;
  lines_.add(line);
  nodes_[node].has_told |= log_pattern_->is_in(nodes_[node].window.add(*log_pattern_, line));
}

/// By TCP or UDP.
bool Startup::listens(NodeId node) const {
  const std::uint16_t port = scenario::port_of_node(server_, node);
  const host::net::Stack& stack = cluster_.stack(node);
  return stack.listener_at(port) || std::ranges::count(stack.ports(host::net::Protocol::udp), port) > 0;
}

Tick Startup::next() const {
  Tick next = kNever;
  for (const Node& node : nodes_)
    if (node.is_starting) next = std::min(next, node.has_told ? cluster_.now() : asks() ? node.due : kNever);
  return next;
}

void Startup::act() {
  for (NodeId node = 0; node < nodes_.size(); ++node) {
    if (!is_starting(node)) continue;
    if (server_.ready ? nodes_[node].has_told : listens(node)) {
      nodes_[node] = {.is_ready = true};
      const bool is_set_up = ready_(node);
      if (has_set_up_ && !is_set_up && server_.setup && !server_.setup->on_first) set_up(node, false);
    } else if (server_.ready && asks() && nodes_[node].due <= cluster_.now()) {
      ask(*server_.ready, node);
    }
  }
  if (has_set_up_) return;
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (cluster_.has_joined(node) && !is_ready(node)) return;
  has_set_up_ = true;
  for (NodeId node = 0; server_.setup && node < nodes_.size(); ++node)
    if (server_.setup->on_first ? node == cluster_.first() : cluster_.has_joined(node)) set_up(node, true);
}

void Startup::ask(const scenario::Ask& ready, NodeId node) {
  const Duration pause =
      (ready.form == scenario::Ask::Form::run ? 500 : 100) * kMillisecond;  // commands are dear
  nodes_[node].due = kNever;
  requests_.tell("ready", ready, node, {}, Requests::kTimeout,
                 [this, node, pause](const std::string& failure) {
                   nodes_[node] = {.is_starting = true,
                                   .has_told = failure.empty(),
                                   .due = cluster_.now() + pause,
                                   .failure = failure};
                 });
}

void Startup::set_up(NodeId node, bool must_succeed) {
  if (!server_.setup) return;
  setups_ += must_succeed ? 1 : 0;
  requests_.tell("setup", *server_.setup, node, {}, must_succeed ? kNever : Requests::kTimeout,
                 [this, node, must_succeed](const std::string& failure) {
                   setups_ -= must_succeed ? 1 : 0;
                   if (failure.empty()) return;
                   if (must_succeed)
                     throw CannotRun(fmt::format("\"setup\" in [nodes] failed on node {}: {}{}", node,
                                                 failure, cluster_.log(node).tail()));
                   cluster_.log(node).remark(cluster_.now(), fmt::format("(the setup failed: {})", failure));
                 });
}

std::string Startup::why_not_ready(NodeId node) const {
  if (server_.ready && log_pattern_)
    return fmt::format("no line of its log fits '{}'", shortened(server_.ready->match));
  if (server_.ready)
    return nodes_[node].failure.empty() ? "\"ready\" got no answer"
                                        : "\"ready\" failed: " + nodes_[node].failure;
  std::string text = fmt::format("it does not listen on port {}", scenario::port_of_node(server_, node));
  std::string_view joint = ", but on";
  for (const auto& [protocol, name] :
       {std::pair(host::net::Protocol::tcp, "TCP"), {host::net::Protocol::udp, "UDP"}})
    if (const std::vector<std::uint16_t> ports = cluster_.stack(node).ports(protocol); !ports.empty())
      text += fmt::format("{} {} {}", std::exchange(joint, " and"), name, fmt::join(ports, ", "));
  return text;
}

std::string Startup::lines_of(NodeId node) const {
  if (!server_.ready || !log_pattern_) return cluster_.log(node).tail();
  if (lines_.empty())
    return "; its log is empty: the server writes it to a file, or buffers it; `stdbuf -oL` before the "
           "command may help";
  return lines_.closest_to(server_.ready->match);
}

}  // namespace hearsay::programs
