#include "programs/world.hpp"

#include <algorithm>
#include <optional>
#include <variant>

#include <fmt/format.h>

#include "checks/flaws.hpp"
#include "faults/kinds.hpp"
#include "faults/restarts.hpp"
#include "programs/checker.hpp"
#include "programs/learnings.hpp"
#include "programs/time_modes.hpp"
#include "run/finish.hpp"

namespace hearsay::programs {
namespace {

Cluster::Options options_of(const scenario::Scenario& scenario, run::Observer& observer, bool is_virtual) {
  Cluster::Options options = {.is_abandoned = [&observer] { return observer.interrupted(); },
                              .may_hang = time_modes().is_virtual(scenario.programs)};
  for (const scenario::Fault& fault : scenario.faults) {
    const faults::Takedown way = faults::takedown_in(fault).value_or(faults::Takedown{});
    options.traps_all_writes |= way.is_busy;
    options.traps_files |= way.moves;
    options.may_lose_power |=
        way.how == faults::Takedown::How::power_off && !way.wipe && fault.has(faults::kRestart);
  }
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
      usage_(scenario, cluster_, history_),
      control_(scenario, cluster_, history_, network_.faults(), transport_),
      transport_(transport_of(scenario).make({scenario, cluster_, history_, generator_, network_, ledger_,
                                              events_, inspector_, control_, transcript})),
      cuts_(scenario, network_.faults()) {
  if (scenario.programs.keeps_journal || scenario.programs.checks.has("check"))
    history_.tell(lines_.emplace(scenario));
  history_.tell(usage_);
  history_.tell(generator_);
  history_.tell(last_writes_);
  history_.tell(timeline_);
  history_.tell(*this);
  history_.tell(*transport_);
  history_.tell(client());
}

void World::begin() {
  cluster_.begin();
  inspector_.begin(cluster_.began());
  observer_.ready({});
  history_.add(PhaseChange{0, Phase::load});
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (!cluster_.has_joined(node))
      events_.add({.at = 0, .kind = measure::Event::Kind::down, .to = node, .type = "has not joined yet"});
  events_.add_windows(network_.faults(), scenario::last_deadline(scenario_));
  if (scenario::has_members(scenario_)) next_cuts_ = 0;
}

// ---- Time passes.

/// The order is that of the engine: faults act, messages arrive, nodes work, and clients write.
void World::step(Tick until) {
  faults::Layer& faults = network_.faults();
  const bool has_begun = history_.has_begun();
  if (has_begun)
    until = std::min({until, faults.next_action(), control_.next(), next_cuts_, inspector_.next()});
  cluster_.wait(cluster_.began() + std::min({until, transport_->next(), generator_.next(),
                                             last_writes_.next(), client().next()}));
  transport_->advance();
  for (; has_begun && faults.next_action() <= now(); last_acted_ = now())
    faults.act(faults.next_action(), control_, true);
  if (next_cuts_ <= now()) note_cuts();
  transport_->deliver();
  inspector_.stop_if_due(now());
  found_.work += cluster_.run(*this);
  control_.take_down_due();
  client().prepare();
  while (const std::optional<history::Operation> operation = generator_.take(now()))
    client().invoke(*operation);
  while (const std::optional<history::Operation> write = last_writes_.take(now())) client().invoke(*write);
  found_.work += client().work();
  transport_->collect();
  if (has_begun) faults.look(now(), control_);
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
  control_.end();
  cuts_.end();
  network_.faults().replace({}, now(), control_);
  if (scenario::has_members(scenario_)) note_cuts();
  history_.add(history::Step{now()});
}

Tick World::settles() const {
  const bool is_busy = !generator_.is_done() || history_.is_any_starting() || has_departures() ||
                       transport_->client().misses_a_node();
  return is_busy ? kNever : checks_.settles();
}

// ---- What programs do.

void World::logged(NodeId node, std::string_view line, bool is_about_reads) {
  history_.add(history::LogLine{now(), node, line, is_about_reads});
}

void World::asserted_too_much(NodeId node, const std::string& limit) {
  if (std::exchange(has_unread_assertions_, true)) return;
  history_.add(
      measure::Finding{.text = fmt::format("not judged: some assertions of node {}, since {}", node, limit),
                       .flaw = checks::kUnreadAssertion,
                       .node = node});
}

void World::ended(NodeId node, const std::string& how, bool hangs) {
  if (control_.has_left(node, how, hangs)) return;
  cluster_.check_room();
  const auto what = hangs ? NodeChange::What::hung : NodeChange::What::crashed;
  const Log& log = cluster_.log(node);
  history_.add(
      NodeChange{now(), node, what, kGoesOn, history_.is_up(node), how, log.last_words(), log.end()});
  for (NodeId other = node + 1; other < cluster_.end_of_machine(node); ++other)
    history_.add(NodeChange{now(), other, what, kGoesOn, history_.is_up(other)});
}

void World::note(const NodeChange& change) {
  using Kind = measure::Event::Kind;
  const bool is_first =
      change.what == NodeChange::What::ready && history_.outages().absence(change.node, -1) == nullptr;
  if (change.was_up || change.what == NodeChange::What::ready)
    events_.add({.at = change.at,
                 .kind = change.was_up ? Kind::down : Kind::up,
                 .to = change.node,
                 .type = is_first ? "is up" : ""});
  if (change.words.empty()) return;
  events_.add({.at = change.at, .kind = Kind::change, .to = change.node, .type = change.words});
  inspector_.add(measure::Journal::Change{change.at, change.node, change.words, change.by,
                                          change.what == NodeChange::What::leaves});
  cluster_.log(change.node).remark(cluster_.now(), fmt::format("(the node {})", change.words));
}

void World::observe(const history::Record& record) {
  using Kind = measure::Event::Kind;
  if (const auto* line = std::get_if<history::LogLine>(&record); line != nullptr && inspector_.is_on())
    inspector_.add(measure::Journal::Line{line->at, line->node, std::string(line->text)});
  if (const auto* usage = std::get_if<measure::Usage>(&record)) inspector_.add(*usage);
  if (!history_.has_begun()) return;
  if (const auto* belief = std::get_if<history::Belief>(&record))
    events_.add({.at = belief->at,
                 .kind = belief->is_alive ? Kind::believes_alive : Kind::believes_dead,
                 .from = belief->node,
                 .to = belief->about});
  if (const auto* change = std::get_if<NodeChange>(&record)) note(*change);
  const auto* write = std::get_if<history::Operation>(&record);
  if (write == nullptr || !write->writes() || write->result != history::Operation::Result::open ||
      write->purpose != history::Purpose::load)
    return;
  ledger_.open(write->version, write->invoked);
  network_.faults().unsettled();
  observer_.published(write->version);
  events_.add({.at = write->invoked, .kind = Kind::publish, .version = write->version});
}

// ---- The end.

void World::ask_checker(bool& interrupted) try {
  if (const auto objection = programs::ask_checker(scenario_.programs, lines_.value(),
                                                   [this] { return observer_.interrupted(); }))
    history_.add(*objection);
} catch (const host::Abandoned&) {
  interrupted = true;
}

measure::Outcome World::conclude(bool interrupted, bool is_whole, Tick calm_since) {
  const Tick end = history_.has_begun() ? now() : 0;
  cluster_.flush_logs(*this);
  history_.add(PhaseChange{
      .at = end, .phase = Phase::end, .calm_since = std::max(calm_since, last_acted_), .is_whole = is_whole});
  if (is_whole && scenario_.programs.checks.has("check")) ask_checker(interrupted);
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
  if (is_whole && history_.phase().phase > Phase::end) checks_.conclude_after(found);
  found.journal = inspector_.finish(lines_ ? &*lines_ : nullptr);
  if (!checks::failures_in(found).empty()) cluster_.check_room();
  if (is_whole) transport_->stop_programs(found);
  cluster_.check_logs();
}

}  // namespace hearsay::programs
