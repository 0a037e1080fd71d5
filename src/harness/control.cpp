#include "harness/control.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "faults/kinds.hpp"
#include "faults/selection.hpp"
#include "harness/servers/names.hpp"
#include "scenario/groups.hpp"

namespace hearsay::harness {
namespace {

/// Returns the command with which a node first starts: that of the first [[nodes.group]] that selects it, or
/// else that of [nodes].
std::string first_command(const scenario::Scenario& scenario, NodeId node) {
  const scenario::Fault nothing = {};
  faults::Context context = faults::context_of(nothing, scenario.seed, scenario.cluster.nodes);
  for (const scenario::Group& group : scenario.programs.groups) {
    context.key = context.key.with("group");  // Each group draws its nodes independently.
    if (faults::NodeSelection(group.nodes, context, "nodes").matches(node, 0)) return group.command;
  }
  return scenario.programs.command;
}

/// Whether the first node is a bootstrap node: the configuration of some other node names it, and its own
/// configuration names no peer. If all peers list each other, no start order is implied.
bool is_first_a_bootstrap_node(const Cluster& cluster) {
  const NodeId first = cluster.first();
  if (first >= cluster.address_book().size() || !seeds_of(cluster, first).empty()) return false;
  for (NodeId node = 0; node < cluster.address_book().size(); ++node)
    if (std::ranges::contains(seeds_of(cluster, node), first)) return true;
  return false;
}

}  // namespace

using history::NodeChange;
using Mode = faults::Takedown::Mode;

Control::Control(const scenario::Scenario& scenario, Cluster& cluster, history::History& history,
                 const faults::FaultLayer& faults, const std::unique_ptr<Transport>& transport)
    : scenario_(scenario),
      cluster_(cluster),
      history_(history),
      faults_(faults),
      transport_(transport),
      busy_key_(scenario.seed, "busy kills") {
  for (const faults::LateNode& late : faults::late_nodes(scenario))
    cluster_.set_late(late.node, late.is_listed);
  if (cluster_.first() == cluster_.nodes())
    throw CannotRun(fmt::format("with seed {}, all nodes join late", scenario.seed));
}

void Control::record_change(NodeId node, NodeChange::Type what, std::string words,
                            std::optional<NodeId> removes) {
  history_.add(NodeChange{.at = now(),
                          .node = node,
                          .what = what,
                          .by = faults_.acting_fault(),
                          .removes = removes,
                          .words = std::move(words)});
}

// ---- Nodes start.

/// The starts are staggered, since otherwise the timers of all nodes would fire together, in the same phase
/// under every seed. A bootstrap node gets a head start, as an operator would give it.
void Control::start_all(Duration within) {
  const RandomKey offsets(scenario_.seed, "starts");
  const auto has = [this](std::string_view word) {
    return scenario::starts_with_placeholder(scenario_.programs, word);
  };
  for (NodeId node = 0; node < cluster_.nodes(); ++node) set_command(node, "");
  const bool has_bootstrap_node = has("first") || has(scenario::kFounder) || has(scenario::kJoiner) ||
                                  (scenario_.programs.server && is_first_a_bootstrap_node(cluster_));
  const Duration head_start = has_bootstrap_node ? within / 2 : 0;
  for (NodeId node = 0; node < cluster_.nodes(); ++node) {
    const auto drawn = static_cast<Duration>(
        scaled(static_cast<std::uint64_t>(within - head_start), offsets.block(node, 0, 0, 0)[0]));
    if (is_replaced_by_setup(node))
      leave_out(node);
    else if (cluster_.has_joined(node) && !orchestrator_.defers_first_start(node, drawn))
      start(node, head_start > 0 && node == cluster_.first() ? 0 : head_start + drawn);
  }
}

/// Whether `node` is a one-off job (a container that runs to completion) that must be skipped. A job that
/// forms the cluster would fail while a node that joins late is still absent, so the description's request
/// `setup` forms the cluster instead. A job on which another container depends always runs.
bool Control::is_replaced_by_setup(NodeId node) const {
  const scenario::ProgramConfig& programs = scenario_.programs;
  const scenario::Group* const group = scenario::group_of(programs, node);
  if (group == nullptr || !programs.server || !programs.server->setup || !is_job(cluster_.server(node)))
    return false;
  return !faults::late_nodes(scenario_).empty() &&
         std::ranges::none_of(scenario::servers_in(programs), [group](const scenario::Server* each) {
           return each->container && each->container->dependencies.contains(group->name);
         });
}

/// Records the job as started and successfully finished, without letting it run.
void Control::leave_out(NodeId job) {
  cluster_.start(job);
  record_change(job, NodeChange::Type::starts, "");
  history_.add(NodeChange{
      .at = now(), .node = job, .what = NodeChange::Type::killed, .exit = ProcessExit::of_wait(0)});
  cluster_.kill(job, false);
}

void Control::start_due() {
  while (const std::optional<Orchestrator::Start> due = orchestrator_.take())
    start(due->node, due->delay, due->is_restart ? "is started again by its restart policy" : "");
}

void Control::start(NodeId node, Duration after, std::string words) {
  if (orchestrator_.defers_start(node)) return;
  orchestrator_.cancel_restart(node);
  const auto down = down_.extract(node);
  if (down && down.mapped().moves) {
    cluster_.move(node);
    words = "starts at the new address " + cluster_.address_book().address(node).ip_text();
  }
  orchestrator_.note_staggered_start(cluster_.now() + after);
  cluster_.start(node, after);
  record_change(node, NodeChange::Type::starts, std::move(words));
}

bool Control::restart(NodeId node) {
  if (departures_.contains(node) && !is_stopping(node)) go_down(node, departures_.extract(node).mapped());
  if (cluster_.runs(node) || !cluster_.has_joined(node) || has_ended_) return false;
  if (const auto down = down_.find(node); down != down_.end() && !down->second.comes_back) return false;
  if (scenario_.programs.server && is_job(cluster_.server(node)) &&
      history_.lifecycles().of(node).has_finished)
    return false;
  start(node, 0);
  return true;
}

/// Starts a node that joins the cluster late, if it has a running peer to contact, and returns whether it has
/// one. If the description names peers through the placeholder {first}, only the bootstrap node can be that
/// peer.
bool Control::join(NodeId node) {
  bool has_contact = is_up(cluster_.first());
  for (NodeId other = 0;
       other < cluster_.nodes() && !scenario::starts_with_placeholder(scenario_.programs, "first"); ++other)
    has_contact |= is_up(other);
  if (has_contact && !cluster_.has_joined(node)) start(node, 0, "starts for the first time");
  return has_contact;
}

void Control::end() {
  has_ended_ = true;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (history_.lifecycles().of(node).gave_up_joining) start(node, 0, "starts again, to join");
}

void Control::set_command(NodeId node, const std::string& command) {
  cluster_.set_command(node, command.empty() ? first_command(scenario_, node) : command);
}

// ---- Nodes go down.

bool Control::take_down(NodeId node, const faults::Takedown& takedown) {
  Departure departure = {takedown, faults_.acting_fault()};
  const bool waits = takedown.how == Mode::stop ? cluster_.runs(node) && cluster_.program(node).runs()
                                                : takedown.is_busy && cluster_.is_virtual() && is_up(node);
  if (!waits) {
    if (const auto earlier = departures_.extract(node)) {
      departure.takedown.wipe |= earlier.mapped().takedown.wipe;
      departure.takedown.moves |= earlier.mapped().takedown.moves;
      departure.takedown.comes_back &= earlier.mapped().takedown.comes_back;
      if (departure.by == kNoFault) departure.by = earlier.mapped().by;
    }
    const bool runs = cluster_.runs(node) || orchestrator_.will_restart(node);
    go_down(node, departure);
    return runs;
  }
  if (departures_.contains(node)) return false;
  const auto one_in = [this, node](std::uint32_t all) {
    return busy_key_.block(node, ++busy_draws_, 0, 0)[0] % all == 0;
  };
  departure.until =
      now() + (takedown.how == Mode::stop ? takedown.grace : transport_->stop_at_a_write(node, one_in));
  departure.is_hindered = !is_up(node) || cluster_.faults().is_paused(node) || takedown.grace == 0;
  departures_.emplace(node, departure);
  if (takedown.how != Mode::stop) return true;
  const scenario::Container* const container = scenario_.programs.server && cluster_.server(node).container
                                                   ? &*cluster_.server(node).container
                                                   : nullptr;
  const bool is_asked = is_up(node) && transport_->client().ask_to_leave(node);
  record_change(node, NodeChange::Type::leaves,
                is_asked               ? "is asked to leave"
                : container != nullptr ? "gets its stop signal"
                                       : "gets SIGTERM");
  if (!is_asked && container != nullptr && takedown.grace == faults::Takedown::kUsualGrace)
    departures_.at(node).until = now() + container->stop_grace;
  if (!is_asked) cluster_.program(node).terminate();
  return true;
}

bool Control::is_stopping(NodeId node) const {
  const auto found = departures_.find(node);
  return found != departures_.end() && found->second.takedown.how == Mode::stop;
}

Tick Control::next() const {
  Tick next = kNever;
  for (const auto& [node, departure] : departures_) next = std::min(next, departure.until);
  return next;
}

void Control::take_down_due() {
  const auto is_due = [this](const auto& each) {
    return each.second.until <= now() || cluster_.program(each.first).has_stopped();
  };
  for (auto due = std::ranges::find_if(departures_, is_due); due != departures_.end();
       due = std::ranges::find_if(departures_, is_due)) {
    const auto taken = departures_.extract(due);
    go_down(taken.key(), taken.mapped());
  }
  for (NodeId node = 0; is_settling_ && node < cluster_.nodes(); ++node)
    if (down_.contains(node) || history_.lifecycles().of(node).gave_up_joining) restart(node);
}

/// A node that was asked to stop may exit with any status, but a crash during shutdown is still a crash.
bool Control::has_left(NodeId node, const ProcessExit& exit) {
  if (!is_stopping(node)) return false;
  const Departure departure = departures_.extract(node).mapped();
  if (exit.is_crash()) return false;
  go_down(node, departure, true);
  return true;
}

bool Control::has_exited(NodeId node, const ProcessExit& exit) {
  if (!orchestrator_.supervises(node, exit)) return false;
  const Log& log = cluster_.log(node);
  history_.add(NodeChange{.at = now(),
                          .node = node,
                          .what = NodeChange::Type::killed,
                          .was_up = is_up(node),
                          .exit = exit,
                          .last_words = log.last_words(),
                          .log = log.end(),
                          .is_restarted = orchestrator_.plan_restart(node, exit)});
  return true;
}

/// Takes the node down now, and records that in the history. `has_exited`: its program has already exited by
/// itself. If the node is waiting for an automatic restart, the restart is cancelled.
void Control::go_down(NodeId node, const Departure& departure, bool has_exited) {
  const bool is_awaiting_restart = orchestrator_.cancel_restart(node);
  if (!cluster_.runs(node) && !has_exited && !is_awaiting_restart) return;
  transport_->client().read_sent_responses(node);
  orchestrator_.forget_exits(node);
  const faults::Takedown& takedown = down_[node] = departure.takedown;
  NodeChange change = {.at = now(),
                       .node = node,
                       .what = takedown.wipe ? NodeChange::Type::wiped : NodeChange::Type::killed,
                       .by = departure.by,
                       .was_up = is_up(node),
                       .moves = takedown.moves,
                       .has_files = cluster_.has_data_files(node),
                       .comes_back = takedown.comes_back};
  if (takedown.how == Mode::kill) {
    cluster_.log(node).remark(cluster_.now(), takedown.wipe
                                                  ? "(a fault kills the server, and wipes its data directory)"
                                                  : "(a fault kills the server)");
  } else if (takedown.how == Mode::stop) {
    change.stop_mode = NodeChange::StopMode::stop;
    change.is_overdue = !has_exited && history_.lifecycles().of(node).is_leaving && !departure.is_hindered;
    change.words = !has_exited && !is_awaiting_restart ? "is killed after the grace" : "has left";
  } else {
    const std::string lost = cluster_.power_off(node, takedown.syncs_first, takedown.tears);
    change.stop_mode = NodeChange::StopMode::power_off;
    change.lost = takedown.wipe ? "" : lost;
    change.words = "loses power" + (change.lost.empty() ? "" : ", and with it " + lost);
  }
  if (takedown.wipe && !change.words.empty()) change.words += ", and its data is wiped";
  history_.add(change);
  cluster_.kill(node, takedown.wipe);
}

// ---- Faults and actions that leave the node running.

bool Control::request(NodeId node, const std::string& action, std::optional<NodeId> target) {
  const bool removes = action == scenario::kRemove;
  if (!is_up(node) || is_stopping(node) || !cluster_.server(node).actions.contains(action) ||
      (target && (removes ? !history_.node_requirements(*target).is_member : !cluster_.has_joined(*target))))
    return false;
  record_change(node, NodeChange::Type::asked,
                removes ? fmt::format("is told to remove node {}", target.value())
                        : "is told " + quoted_output(action) +
                              (target ? fmt::format(", with node {} as its target", *target) : ""),
                removes ? target : std::nullopt);
  transport_->client().act(node, action, target);
  return true;
}

void Control::pause(NodeId node) {
  const bool was_paused = cluster_.faults().is_paused(node);
  cluster_.pause(node);
  if (is_stopping(node)) departures_.at(node).is_hindered = true;
  if (!was_paused) record_change(node, NodeChange::Type::paused, "");
}

void Control::resume(NodeId node) {
  cluster_.resume(node);
  if (!cluster_.faults().is_paused(node)) record_change(node, NodeChange::Type::resumed, "");
}

void Control::slow(NodeId node, faults::Slowdown& by) {
  cluster_.faults().slow(node, by);
  transport_->set_slow(node, by, true);
}

void Control::unslow(NodeId node, faults::Slowdown& by) {
  cluster_.faults().unslow(node, by);
  transport_->set_slow(node, by, false);
}

void Control::set_dns_fault(NodeId node, const NameFault& fault, bool begins) {
  begins ? cluster_.name_server().add(node, fault) : cluster_.name_server().remove(node, fault);
}

void Control::step_clock(NodeId node, Duration step) {
  cluster_.step_clock(node, step);
  record_change(node, NodeChange::Type::stepped,
                fmt::format("has its wall clock set {} by {}", step < 0 ? "back" : "ahead",
                            format_duration(std::abs(step))));
}

}  // namespace hearsay::harness
