#include "programs/world.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include "faults/kinds.hpp"
#include "programs/commands.hpp"
#include "programs/learnings.hpp"
#include "programs/time_modes.hpp"
#include "run/finish.hpp"

namespace hearsay::programs {
namespace {

Cluster::Options options_of(const scenario::Scenario& scenario, run::Observer& observer, bool is_virtual) {
  Cluster::Options options = {.is_abandoned = [&observer] { return observer.interrupted(); },
                              .traps_all_writes = std::ranges::any_of(scenario.faults, faults::kills_busy),
                              .may_hang = time_modes().is_virtual(scenario.programs)};
  if (is_virtual) options.randomness = Key(scenario.seed, "programs");
  transport_of(scenario).equip(scenario, options);
  return options;
}

}  // namespace

using history::NodeChange;
using history::Phase;
using history::PhaseChange;

World::World(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript)
    : scenario_(scenario),
      observer_(observer),
      events_(observer.events()),
      network_(scenario, {}),
      ledger_(run::make_ledger(scenario)),
      cluster_(scenario.programs, scenario.cluster.nodes,
               options_of(scenario, observer, transcript != nullptr)),
      inspector_(scenario.programs, [this] { return cluster_.programs(); }),
      history_(scenario, cluster_.is_virtual()),
      checks_(scenario, history_),
      generator_(scenario, history_),
      last_writes_(scenario, history_),
      timeline_(scenario, history_),
      transport_(transport_of(scenario).make({scenario, cluster_, history_, generator_, network_, ledger_,
                                              events_, inspector_, *this, transcript})),
      busy_kills_(scenario.seed, cluster_, *transport_),
      cuts_(scenario, network_.faults()) {
  history_.tell(generator_);
  history_.tell(last_writes_);
  history_.tell(timeline_);
  history_.tell(*this);
  history_.tell(*transport_);
  history_.tell(client());
}

/// Nodes that start together would tick together, and every seed would show the same phase of their timers.
void World::start_all() {
  const Key offsets(scenario_.seed, "starts");
  for (NodeId node = 0; node < cluster_.nodes(); ++node) {
    set_command(node, "");
    start(node, static_cast<Duration>(scaled(kStartsWithin, offsets.block(node, 0, 0, 0)[0])));
  }
}

void World::start(NodeId node, Duration after) {
  cluster_.start(node, after);
  history_.add(NodeChange{now(), node, NodeChange::What::starts});
}

void World::begin() {
  cluster_.begin();
  inspector_.begin(cluster_.began());
  observer_.ready({});
  history_.add(PhaseChange{0, Phase::load});
  events_.add_windows(network_.faults(), scenario::last_deadline(scenario_));
  if (scenario::has_members(scenario_)) next_cuts_ = 0;
}

// ---- Time passes.

/// The order is that of the engine: faults act, messages arrive, nodes work, and clients write.
void World::step(Tick until) {
  faults::Layer& faults = network_.faults();
  const bool has_begun = history_.has_begun();
  if (has_begun)
    until = std::min({until, faults.next_action(), busy_kills_.next(), next_cuts_, inspector_.next()});
  cluster_.wait(cluster_.began() + std::min({until, transport_->next(), generator_.next(),
                                             last_writes_.next(), client().next()}));
  transport_->advance();
  for (; has_begun && faults.next_action() <= now(); last_acted_ = now())
    faults.act(faults.next_action(), *this, true);
  if (next_cuts_ <= now()) note_cuts();
  transport_->deliver();
  inspector_.stop_if_due(now());
  found_.work += cluster_.run(*this);
  while (const std::optional<NodeId> node = busy_kills_.due()) kill(*node, false);
  client().prepare();
  while (const std::optional<history::Operation> operation = generator_.take(now()))
    client().invoke(*operation);
  while (const std::optional<history::Operation> write = last_writes_.take(now())) client().invoke(*write);
  found_.work += client().work();
  transport_->collect();
  history_.add(history::Step{now()});
  if (generator_.is_done()) note_done();
}

void World::note_done() {
  if (history_.phase().phase == Phase::load) history_.add(PhaseChange{now(), Phase::done});
}

void World::note_cuts() {
  for (NodeId one = 0; one < cluster_.nodes(); ++one)
    for (NodeId other = 0; other < one; ++other) {
      const bool is_cut = cuts_.separate(one, other, now());
      if (is_cut ? cut_.emplace(one, other).second : cut_.erase({one, other}) > 0)
        history_.add(history::LinkChange{now(), one, other, is_cut});
    }
  next_cuts_ = network_.faults().next_window(now());
}

void World::heal() {
  generator_.stop();
  note_done();
  has_faults_ = false;
  cuts_.end();
  network_.faults().replace({}, now(), *this);
  if (scenario::has_members(scenario_)) note_cuts();
  history_.add(history::Step{now()});
}

Tick World::settles() const {
  const bool is_busy =
      !generator_.is_done() || history_.is_any_starting() || transport_->client().misses_a_node();
  return is_busy ? kNever : checks_.settles();
}

// ---- What programs do.

void World::logged(NodeId node, std::string_view line, bool is_about_reads) {
  history_.add(history::LogLine{now(), node, line, is_about_reads});
}

void World::ended(NodeId node, const std::string& how, bool hangs) {
  cluster_.check_room();
  const auto what = hangs ? NodeChange::What::hung : NodeChange::What::crashed;
  const Log& log = cluster_.log(node);
  history_.add(NodeChange{now(), node, what, kGoesOn, is_up(node), how, log.last_words(), log.end()});
  for (NodeId other = node + 1; other < cluster_.end_of_machine(node); ++other)
    history_.add(NodeChange{now(), other, what, kGoesOn, is_up(other)});
}

void World::observe(const history::Record& record) {
  using Kind = measure::Event::Kind;
  if (const auto* line = std::get_if<history::LogLine>(&record); line != nullptr && inspector_.is_on())
    inspector_.add({line->at, line->node, std::string(line->text)});
  if (!history_.has_begun()) return;
  if (const auto* belief = std::get_if<history::Belief>(&record))
    events_.add({.at = belief->at,
                 .kind = belief->is_alive ? Kind::believes_alive : Kind::believes_dead,
                 .from = belief->node,
                 .to = belief->about});
  if (const auto* change = std::get_if<NodeChange>(&record);
      change != nullptr && (change->was_up || change->what == NodeChange::What::ready))
    events_.add({.at = change->at, .kind = change->was_up ? Kind::down : Kind::up, .to = change->node});
  const auto* write = std::get_if<history::Operation>(&record);
  if (write == nullptr || !write->writes() || write->result != history::Operation::Result::open ||
      write->purpose != history::Purpose::load)
    return;
  ledger_.open(write->version, write->invoked);
  network_.faults().unsettled();
  observer_.published(write->version);
  events_.add({.at = write->invoked, .kind = Kind::publish, .version = write->version});
}

// ---- What faults do.

bool World::kill(NodeId node, bool wipe, Fate by) {
  if (const std::optional<BusyKills::Kill> waiting = busy_kills_.take(node)) {
    wipe |= waiting->wipe;
    if (by == kGoesOn) by = waiting->by;
  }
  if (!cluster_.runs(node)) return false;
  cluster_.log(node).remark(cluster_.now(), wipe ? "(a fault kills the server, and wipes its folder)"
                                                 : "(a fault kills the server)");
  history_.add(
      NodeChange{now(), node, wipe ? NodeChange::What::wiped : NodeChange::What::killed, by, is_up(node)});
  cluster_.kill(node, wipe);
  return true;
}

bool World::kill_busy(NodeId node, bool wipe) {
  return cluster_.is_virtual() && is_up(node) ? busy_kills_.add(node, {wipe, network_.faults().acting()})
                                              : kill(node, wipe);
}

bool World::restart(NodeId node) {
  if (const std::optional<BusyKills::Kill> waiting = busy_kills_.take(node))
    kill(node, waiting->wipe, waiting->by);
  if (cluster_.runs(node) || !has_faults_) return false;
  start(node, 0);
  return true;
}

void World::set_command(NodeId node, const std::string& command) {
  cluster_.set_command(node, next_command(scenario_, node, command));
}

void World::pause(NodeId node) {
  const bool was_paused = cluster_.faults().is_paused(node);
  cluster_.pause(node);
  if (!was_paused)
    history_.add(NodeChange{now(), node, NodeChange::What::paused, network_.faults().acting()});
}

void World::resume(NodeId node) {
  cluster_.resume(node);
  if (!cluster_.faults().is_paused(node)) history_.add(NodeChange{now(), node, NodeChange::What::resumed});
}

void World::slow(NodeId node, faults::Slowness& by) {
  cluster_.faults().slow(node, by);
  transport_->set_slow(node, by, true);
}

void World::unslow(NodeId node, faults::Slowness& by) {
  cluster_.faults().unslow(node, by);
  transport_->set_slow(node, by, false);
}

// ---- The end.

measure::Outcome World::conclude(bool interrupted, bool is_whole, Tick calm_since) {
  const Tick end = history_.has_begun() ? now() : 0;
  cluster_.flush_logs(*this);
  history_.add(PhaseChange{
      .at = end, .phase = Phase::end, .calm_since = std::max(calm_since, last_acted_), .is_whole = is_whole});
  checks_.conclude(found_);
  transport_->conclude(found_);
  measure::Outcome outcome = outcome_of(scenario_, timeline_.spread(),
                                        {network_, ledger_, observer_, events_}, end, interrupted, found_);
  outcome.world =
      std::string(transport_of(scenario_).world) + (cluster_.is_virtual() ? " in virtual time" : "");
  transport_->complete(outcome);
  return outcome;
}

void World::finish(bool is_whole, measure::Programs& found) {
  if (is_whole && history_.phase().phase == Phase::after) checks_.conclude_after(found);
  found.journal = inspector_.finish();
  if (!checks::failures_in(found).empty()) cluster_.check_room();
  if (is_whole) transport_->stop_programs(found);
  cluster_.check_logs();
}

}  // namespace hearsay::programs
