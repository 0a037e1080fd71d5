#include "harness/servers/startup.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "scenario/filter.hpp"

namespace hearsay::harness {

Startup::Startup(const scenario::ProgramConfig& programs, Cluster& cluster, Requests& requests,
                 history::History& history, std::function<bool(NodeId)> ready)
    : cluster_(cluster),
      programs_(programs),
      requests_(requests),
      history_(history),
      ready_(std::move(ready)),
      identifier_(cluster, requests, history),
      log_patterns_(cluster.nodes()),
      healthchecks_(cluster.nodes()),
      nodes_(cluster.nodes()) {
  for (NodeId node = 0; node < nodes_.size(); ++node)
    for (const auto& [name, invariant] : cluster.server(node).invariants)
      if (name == scenario::kHealthcheck && cluster.server(node).container) healthchecks_[node] = invariant;
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (const std::optional<scenario::RequestSpec>& own = ready_of(node);
        own && own->form == scenario::RequestSpec::Form::log)
      log_patterns_[node].emplace(own->match);
}

void Startup::on_output(NodeId node, std::string_view line) {
  identifier_.on_output(node, line);
  const std::optional<scenario::Pattern>& pattern = log_patterns_[node];
  if (!pattern || !is_starting(node)) return;
  const auto take = [&](std::string_view text) {
    lines_.add(text);
    if (pattern->is_in(nodes_[node].window.add(*pattern, text)))
      nodes_[node].has_reported_ready = nodes_[node].has_news = true;
  };
  const std::string& filter = ready_of(node).value().jq;
  if (filter.empty()) return take(line);
  const scenario::FilterOutput results = scenario::filtered_line(filter, line);
  if (!results.error.empty()) nodes_[node].failure = "the jq filter fails: " + results.error;
  std::ranges::for_each(results.lines, take);
}

/// Queries a node's identity, the name that it generates for itself, as early as is safe. The node may need
/// its peers to become ready, while they need its identity to start. So if the query is a request to the
/// node's port, it is sent as soon as the node listens. If it is a command, it waits until the node is ready,
/// since it might otherwise read a file of an earlier incarnation.
void Startup::identify(NodeId node) {
  if (!cluster_.identities().is_awaited(node)) return;
  const scenario::RequestSpec::Form form = cluster_.server(node).identity.value().form;
  const bool asks_port =
      form == scenario::RequestSpec::Form::http || form == scenario::RequestSpec::Form::send;
  if (is_serving(node) || (asks_port && listens(node))) identifier_.ask(node);
}

/// Whether the node listens on its port, by TCP or UDP. A program without a port only has to be running.
bool Startup::listens(NodeId node) const {
  if (cluster_.server(node).port == 0) return cluster_.address_book().runs(node);
  const std::uint16_t port = scenario::port_of_node(cluster_.server(node), node);
  const host::net::Stack& stack = cluster_.stack(node);
  return stack.listener_at(port) || std::ranges::contains(stack.ports(host::net::Protocol::udp), port);
}

bool Startup::is_awaited(NodeId node) const {
  const scenario::NodeRequirements& node_requirements = history_.node_requirements(node);
  const bool is_needed =
      node_requirements.holds_versions || (node_requirements.is_member && programs_.server.value().members);
  return cluster_.has_joined(node) && !is_ready(node) &&
         (is_needed || !history_.lifecycles().of(node).has_finished);
}

Tick Startup::next() const {
  Tick next = identifier_.next();
  for (NodeId node = 0; node < nodes_.size(); ++node) {
    const Node& own = nodes_[node];
    if (!own.is_starting) continue;
    if (own.has_news)
      next = cluster_.now();
    else if (has_ready_request(node) && !own.has_reported_ready)
      next = std::min(next, own.due);
  }
  return next;
}

void Startup::act() {
  for (NodeId node = 0; node < nodes_.size(); ++node) {
    if (!is_starting(node)) continue;
    const scenario::Server& server = cluster_.server(node);
    nodes_[node].has_news = false;
    identify(node);
    if (is_serving(node) && !cluster_.identities().is_awaited(node)) {
      nodes_[node] = {.is_ready = true};
      const bool is_set_up = ready_(node);
      if (pending_setups_.contains(node) ||
          (has_set_up_ && !is_set_up && server.setup && !server.setup->on_first))
        set_up(node, pending_setups_.contains(node));
    } else if (has_ready_request(node) && !nodes_[node].has_reported_ready &&
               nodes_[node].due <= cluster_.now()) {
      ask(ready_of(node).value(), node);
    }
  }
  if (has_set_up_) return;
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (is_awaited(node)) return;
  has_set_up_ = true;
  all_ready_at_ = cluster_.now();
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (scenario::is_asked(programs_, &scenario::Server::setup, node,
                           [this](NodeId each) { return is_ready(each); }))
      set_up(node, true);
}

void Startup::ask(const scenario::RequestSpec& ready, NodeId node) {
  // Commands are expensive, so they are retried less often.
  const Duration pause = (ready.form == scenario::RequestSpec::Form::run ? 500 : 100) * kMillisecond;
  nodes_[node].due = kNever;
  requests_.send_command(cluster_.server(node).ready ? "ready" : "invariants.healthcheck", ready, node, {},
                         Requests::kTimeout, [this, node, pause](const std::string& failure) {
                           nodes_[node] = {.is_starting = true,
                                           .has_reported_ready = failure.empty(),
                                           .has_news = failure.empty(),
                                           .due = cluster_.now() + pause,
                                           .failure = failure};
                         });
}

void Startup::set_up(NodeId node, bool must_succeed) {
  if (must_succeed) pending_setups_.insert(node);
  requests_.operate(
      "setup", cluster_.server(node).setup.value(), node, {}, must_succeed ? kNever : Requests::kTimeout,
      [this, node, must_succeed](const std::string& failure) {
        pending_setups_.erase(node);
        if (failure.empty()) return;
        if (must_succeed)
          throw CannotRun(fmt::format("\"setup\" in [nodes] failed on node {}: {}{}", node, failure,
                                      cluster_.log(node).tail()));
        cluster_.log(node).remark(cluster_.now(), fmt::format("(the setup failed: {})", failure));
      });
}

std::string Startup::why_not_ready(NodeId node) const {
  const scenario::Server& server = cluster_.server(node);
  if (!history_.has_begun() && exits_.contains(node)) return "it last " + exits_.at(node);
  if (is_serving(node) && cluster_.identities().is_awaited(node)) return identifier_.why_unknown(node);
  if (is_job(server)) return "it is a job, and has not ended";
  if (!server.ready && ready_of(node)) return "its healthcheck failed: " + nodes_[node].failure;
  if (server.ready && log_patterns_[node])
    return fmt::format("no line of its log matches '{}'{}{}", shortened(server.ready->match),
                       nodes_[node].failure.empty() ? "" : "; ", nodes_[node].failure);
  if (server.ready)
    return nodes_[node].failure.empty() ? "\"ready\" got no answer"
                                        : "\"ready\" failed: " + nodes_[node].failure;
  std::string text = fmt::format("it does not listen on port {}", scenario::port_of_node(server, node));
  std::string_view joint = ", but on";
  for (const auto& [protocol, name] :
       {std::pair(host::net::Protocol::tcp, "TCP"), {host::net::Protocol::udp, "UDP"}})
    if (const std::vector<std::uint16_t> ports = cluster_.stack(node).ports(protocol); !ports.empty())
      text += fmt::format("{} {} {}", std::exchange(joint, " and"), name, fmt::join(ports, ", "));
  return text;
}

std::string Startup::lines_of(NodeId node) const {
  const scenario::Server& server = cluster_.server(node);
  if (!server.ready || !log_patterns_[node] || exits_.contains(node) || is_serving(node) ||
      (lines_.empty() && !server.ready->jq.empty()))
    return cluster_.log(node).tail();
  if (lines_.empty())
    return "; its log is empty: the server writes it to a file, or buffers it; `stdbuf -oL` before the "
           "command may help";
  return lines_.closest_to(server.ready->match);
}

}  // namespace hearsay::harness
