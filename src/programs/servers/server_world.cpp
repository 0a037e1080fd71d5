#include "programs/servers/server_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "programs/learnings.hpp"
#include "programs/processes.hpp"
#include "run/finish.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {

ServerWorld::ServerWorld(const scenario::Scenario& scenario, run::Observer& observer)
    : scenario_(scenario),
      observer_(observer),
      events_(observer.events()),
      network_(scenario, {}),
      ledger_(run::make_ledger(scenario)),
      machines_(scenario, [&observer] { return observer.interrupted(); }),
      inspector_(scenario.programs, [this] { return machines_.programs(); }),
      calls_(machines_),
      start_(machines_, calls_, [this](NodeId node) { came_up(node); }),
      cuts_(scenario, network_.faults()),
      troubles_(machines_.nodes()),
      wires_(scenario, machines_.stacks(), network_, ledger_, events_, hooks()) {
  if (scenario.publish.versions > 0)
    versions_.emplace(scenario, machines_, calls_, [this](Version version) { publish(version); });
  if (const std::optional<scenario::Ask>& ask = machines_.server().members)
    members_.emplace(*ask, machines_, calls_, events_);
}

Wires::Hooks ServerWorld::hooks() {
  Wires::Hooks hooks = {
      .is_up = [this](NodeId node) { return machines_.runs(node); },
      .lost = [this](NodeId from, NodeId to, std::size_t fault) { troubles_.lost(from, to, fault, now()); }};
  hooks.inspector = &inspector_;
  hooks.arrived = [this](NodeId from, NodeId to) {
    if (members_) members_->beliefs().passed(from, to, now());
  };
  if (const std::optional<scenario::Ask>& read = machines_.server().read;
      read && read->form == scenario::Ask::Form::wire)
    hooks.payload = [this](NodeId to, std::string_view bytes) {
      if (versions_) versions_->lookout().hear(scenario::Ask::Form::wire, to, bytes);
    };
  return hooks;
}

/// Nodes that start together would tick together, and every seed would show the same phase of their timers.
void ServerWorld::start_all() {
  const Key offsets(scenario_.seed, "starts");
  for (NodeId node = 0; node < machines_.nodes(); ++node) {
    machines_.start(node, static_cast<Duration>(scaled(kStartsWithin, offsets.block(node, 0, 0, 0)[0])));
    start_.started(node);
  }
}

void ServerWorld::begin() {
  machines_.begin();
  wires_.begin(machines_.now());
  inspector_.begin(machines_.now());
  observer_.ready({});
  events_.add_windows(network_.faults(), scenario::last_deadline(scenario_));
  if (!members_) return;
  members_->beliefs().begin();
  next_cuts_ = 0;
}

// ---- Time passes.

/// The order is that of the engine: faults act, packets arrive, nodes work, and clients write.
void ServerWorld::step(Tick until) {
  faults::Layer& faults = network_.faults();
  const bool has_begun = machines_.has_begun();
  if (has_begun) until = std::min({until, faults.next_action(), next_cuts_, inspector_.next()});
  machines_.wait(
      std::min({machines_.began() + until, wires_.next(), calls_.next(), start_.next(),
                versions_ ? versions_->next() : kNever, members_ ? members_->lookout().next() : kNever}));
  wires_.advance(machines_.now());
  for (; has_begun && faults.next_action() <= now(); last_acted_ = now())
    faults.act(faults.next_action(), *this, true);
  if (next_cuts_ <= now()) note_cuts();
  wires_.deliver(machines_.now());
  inspector_.stop_if_due(now());
  found_.work += machines_.run([this](NodeId node, std::string_view line) { hear(node, line); },
                               [this](NodeId node, const std::string& how) { ended(node, how); });
  start_.act();
  if (versions_) versions_->act();
  if (members_) members_->lookout().act();
  found_.work += calls_.work();
  wires_.collect(machines_.now());
  if (members_) members_->beliefs().look(now());
}

void ServerWorld::note_cuts() {
  for (NodeId one = 0; members_ && one < machines_.nodes(); ++one)
    for (NodeId other = 0; other < one; ++other)
      members_->beliefs().set_cut(one, other, cuts_.separate(one, other, now()), now());
  next_cuts_ = members_ ? network_.faults().next_window(now()) : kNever;
}

void ServerWorld::end_faults() {
  has_faults_ = false;
  cuts_.end();
  network_.faults().replace({}, now(), *this);
  note_cuts();
  if (members_) members_->beliefs().look(now());
}

// ---- What nodes and clients do.

void ServerWorld::hear(NodeId node, std::string_view line) {
  if (inspector_.is_on() && (node == 0 || !machines_.server().one_process))
    inspector_.add({now(), node, std::string(line)});
  start_.hear(node, line);
  if (versions_) versions_->lookout().hear(scenario::Ask::Form::log, node, line);
  if (members_) members_->lookout().hear(scenario::Ask::Form::log, node, line);
}

void ServerWorld::came_up(NodeId node) {
  if (versions_) versions_->came_up(node);
  if (members_) members_->beliefs().ready(node, now());
  if (members_) members_->lookout().start(node);
  if (!machines_.has_begun()) return;
  troubles_.came_back(node, false, now());
  ledger_.up(node);
  events_.add({.at = now(), .kind = measure::Event::Kind::up, .to = node});
}

void ServerWorld::ended(NodeId node, const std::string& how) {
  if (!machines_.has_begun()) {
    if (how == Processes::kHangs) throw host::NotVirtual(fmt::format("node {} {}", node, how));
    const bool is_missing = how == "exited with status 127" || how == "exited with status 126";
    throw CannotRun(fmt::format(
        "{}node {} {} before {}{}{}", is_missing ? "\"command\" in [nodes] cannot be started: " : "", node,
        how, is_up(node) ? "the cluster had formed" : "it was ready", outside(), machines_.log(node).tail()));
  }
  if (node == 0 || !machines_.server().one_process)
    found_.crashes.push_back(
        {.text = fmt::format("node {} {} at {}{}", node, how, workload::shown_time(now()),
                             machines_.log(node).last_words()),
         .flaw = how == Processes::kHangs ? workload::kHang : workload::kCrash,
         .node = node,
         .at = now(),
         .log = machines_.log(node).end()});
  note_down(node, workload::Troubles::Absence::Why::crashed);
}

void ServerWorld::note_down(NodeId node, workload::Troubles::Absence::Why why) {
  if (is_up(node)) {
    ledger_.down(node);
    events_.add({.at = now(), .kind = measure::Event::Kind::down, .to = node});
  }
  troubles_.left(node, why, now());
  calls_.cancel(node);
  start_.went_down(node);
  if (versions_) versions_->went_down(node);
  if (members_) members_->beliefs().went_down(node, now());
  if (members_) members_->lookout().stop(node);
}

void ServerWorld::publish(Version version) {
  ledger_.open(version, now());
  network_.faults().unsettled();
  observer_.published(version);
  events_.add({.at = now(), .kind = measure::Event::Kind::publish, .version = version});
}

// ---- What faults do.

bool ServerWorld::kill(NodeId node, bool wipe) {
  using Why = workload::Troubles::Absence::Why;
  if (!machines_.runs(node)) return false;
  machines_.log(node).remark(machines_.now(), wipe ? "(a fault kills the server, and wipes its folder)"
                                                   : "(a fault kills the server)");
  note_down(node, wipe ? Why::wiped : Why::killed);
  machines_.kill(node, wipe);
  return true;
}

bool ServerWorld::restart(NodeId node) {
  if (machines_.runs(node) || !has_faults_) return false;
  machines_.start(node);
  start_.started(node);
  if (members_) members_->beliefs().restarted(node, now());
  return true;
}

void ServerWorld::pause(NodeId node) {
  if (!machines_.faults().is_paused(node))
    troubles_.left(node, workload::Troubles::Absence::Why::paused, now());
  machines_.faults().pause(node);
  if (members_) members_->beliefs().set_paused(node, true, now());
}

void ServerWorld::resume(NodeId node) {
  machines_.faults().resume(node);
  if (machines_.faults().is_paused(node)) return;
  troubles_.came_back(node, true, now());
  if (members_) members_->beliefs().set_paused(node, false, now());
}

// ---- The end.

std::string ServerWorld::outside() const {
  std::set<std::string> all;
  for (const host::net::Stack* stack : machines_.stacks())
    all.insert(stack->outside().begin(), stack->outside().end());
  std::vector<std::string_view> shown(all.begin(), all.end());
  shown.resize(std::min(shown.size(), host::net::Stack::kMostOutside));
  return all.empty()
             ? ""
             : fmt::format("; programs tried to reach {} outside of the cluster, which Hearsay refused",
                           listed(shown, "and"));
}

void ServerWorld::conclude(Tick calm_since) {
  troubles_.name_faults(network_.faults().evidence(now()));
  if (versions_) {
    found_.unanswered = scenario_.publish.versions - versions_->sightings().acknowledged();
    versions_->sightings().conclude(versions_->witnesses(), troubles_,
                                    now() - std::max(calm_since, last_acted_), found_);
  }
  if (!members_) return;
  members_->beliefs().conclude(troubles_, members_->mute(), now(), found_);
  const auto is_never_seen = [](const measure::Finding& each) {
    return each.flaw.kind == workload::kNeverSeenDead.kind;
  };
  if (const std::string doubt = members_->lookout().doubt_of_gone();
      !doubt.empty() && std::ranges::any_of(found_.mistaken, is_never_seen))
    found_.warnings.push_back({.text = doubt, .flaw = workload::kUnseenDeath});
  if (!found_.members) return;
  found_.members->watched = std::min(now(), scenario::last_deadline(scenario_));
  found_.members_by_run = {*found_.members};
}

/// No packet passes while the servers stop. So a version that shows up in a log then has waited in a buffer.
/// A buffer that is written when it is full cuts a line in two.
void ServerWorld::stop_servers() {
  const std::optional<scenario::Ask>& read = machines_.server().read;
  const bool doubts_log = versions_ && read && read->form == scenario::Ask::Form::log && found_.lacking > 0;
  if (!doubts_log) return machines_.stop(scenario_.programs.stop_within, [](NodeId, std::string_view) {});
  const auto refuse = [](NodeId node, std::string_view how) {
    throw CannotRun(fmt::format(
        "the log of node {} is buffered: {}. Make the server write each line at once, for example with "
        "`stdbuf -oL` before the command, or let \"read\" use \"http\" or \"send\"",
        node, how));
  };
  const std::vector<workload::Sightings::Witness> witnesses = versions_->witnesses();
  std::vector<Slot> held;
  for (const auto& witness : witnesses) {
    held.push_back(versions_->sightings().held(witness.node));
    if (machines_.is_in_mid_line(witness.node) && versions_->sightings().lacks_any(witness))
      refuse(witness.node, "it ends in the middle of a line");
  }
  machines_.stop(std::max(scenario_.programs.stop_within, kSecond),
                 [this](NodeId node, std::string_view line) {
                   versions_->lookout().hear(scenario::Ask::Form::log, node, line);
                 });
  for (std::size_t i = 0; i < witnesses.size(); ++i)
    if (versions_->sightings().held(witnesses[i].node) > held[i])
      refuse(witnesses[i].node, "versions showed up in it only when the server was stopped");
}

measure::Outcome ServerWorld::finish(bool interrupted, bool judge, Tick calm_since) {
  const Tick end = machines_.has_begun() ? now() : 0;
  const workload::Spread spread =
      versions_ ? versions_->sightings().spread(versions_->witnesses()) : workload::Spread();
  if (judge) conclude(calm_since);
  if (const std::string text = outside(); !text.empty())
    found_.warnings.push_back({.text = text.substr(2), .flaw = workload::kOutside});
  found_.journal = inspector_.finish();
  if (judge) stop_servers();
  measure::Outcome outcome = outcome_of(scenario_, spread, {network_, ledger_, observer_, events_}, end,
                                        interrupted, std::move(found_));
  outcome.world = "servers in virtual time";
  outcome.unit = measure::Unit::run;
  outcome.trace_digest = wires_.digest();
  return outcome;
}

}  // namespace hearsay::programs
