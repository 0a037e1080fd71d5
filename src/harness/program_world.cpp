#include "harness/program_world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checks/finding_kinds.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "faults/played.hpp"
#include "faults/restarts.hpp"
#include "gossip/engine/finish.hpp"
#include "harness/time_modes.hpp"
#include "metrics/loss.hpp"

namespace hearsay::harness {
namespace {

Cluster::Options options_of(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual) {
  Cluster::Options options = {.is_abandoned = [&observer] { return observer.interrupted(); },
                              .may_hang = time_modes().is_virtual(scenario.programs),
                              .plan = scenario.plan};
  for (const scenario::Fault& fault : scenario.faults) {
    const faults::Takedown takedown = faults::takedown_in(fault).value_or(faults::Takedown{});
    options.traps_all_writes |= takedown.is_busy;
    // Both kinds of fault change /etc/hosts: one gives a node a new address, and the other makes name
    // resolution fail or lie.
    options.traps_files |= takedown.moves || fault.effect == scenario::Effect::misleads;
    options.may_lose_power |=
        takedown.how == faults::Takedown::Mode::power_off && !takedown.wipe && fault.has(faults::kRestart);
  }
  if (is_virtual) options.randomness = RandomKey(scenario.seed, "programs");
  transport_of(scenario).configure_cluster(scenario, options);
  return options;
}

}  // namespace

using history::Phase;
using history::PhaseChange;

ProgramWorld::ProgramWorld(const scenario::Scenario& scenario, engine::Observer& observer,
                           Transcript* transcript)
    : scenario_(scenario),
      observer_(observer),
      events_(observer.events()),
      network_(scenario, {}),
      commit_counter_(engine::make_commit_counter(scenario)),
      cluster_(scenario.programs, scenario.cluster.nodes,
               options_of(scenario, observer, transcript != nullptr)),
      inspector_(scenario, [this] { return cluster_.programs(); }),
      history_(scenario, cluster_.is_virtual()),
      checks_(scenario, history_, run_result_),
      generator_(scenario, history_),
      last_writes_(scenario, history_),
      timeline_(scenario, history_),
      usage_(scenario, cluster_, history_),
      control_(scenario, cluster_, history_, network_.faults(), transport_),
      transport_(transport_of(scenario).make({scenario, cluster_, history_, generator_, network_,
                                              commit_counter_, events_, inspector_, control_, transcript,
                                              [this] { return is_correct(); }})),
      cuts_(scenario, network_.faults()) {
  if (scenario.plan.keeps_run_log || scenario.programs.checks.has("check"))
    history_.add_observer(lines_.emplace(scenario));
  if (scenario.programs.checks.has("forbid") && !scenario.programs.has_silent_log)
    history_.add_observer(log_visibility_);
  history_.add_observer(usage_);
  history_.add_observer(generator_);
  history_.add_observer(last_writes_);
  history_.add_observer(timeline_);
  history_.add_observer(*this);
  history_.add_observer(*transport_);
  history_.add_observer(client());
}

void ProgramWorld::begin() {
  cluster_.begin();
  inspector_.begin(cluster_.began());
  observer_.ready({});
  history_.add(PhaseChange{0, Phase::load});
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (const bool is_over = history_.lifecycles().of(node).has_finished;
        is_over || !cluster_.has_joined(node))
      events_.add({.at = 0,
                   .kind = metrics::Event::Kind::down,
                   .to = node,
                   .type = is_over ? "has finished" : "has not joined yet"});
  triggers_.replace(scenario_.faults);
  add_windows();
  if (scenario::has_members(scenario_)) next_cuts_ = 0;
  note_windows();
}

// ---- Time passes.

/// Within an instant, the order is the same as for the built-in nodes: faults act, messages arrive, nodes
/// run, and clients write.
void ProgramWorld::step(Tick until) {
  faults::FaultLayer& faults = network_.faults();
  const bool has_begun = history_.has_begun();
  if (has_begun)
    until = std::min({until, faults.next_action(), control_.next(), next_cuts_, next_window_,
                      inspector_.next(), triggers_.next()});
  until = std::min({until, transport_->next(), generator_.next(), last_writes_.next(), client().next()});
  cluster_.wait(std::min(cluster_.began() + until, control_.orchestrator().next()));
  transport_->advance();
  open_triggered();
  if (next_window_ <= now()) note_windows();
  for (; has_begun && faults.next_action() <= now(); last_acted_ = now())
    faults.act(faults.next_action(), control_, true);
  if (next_cuts_ <= now()) note_cuts();
  transport_->deliver();
  inspector_.stop_if_due(now());
  run_result_.work += cluster_.run(*this);
  control_.take_down_due();
  client().prepare();
  control_.start_due();
  while (const std::optional<history::Operation> operation = generator_.take(now()))
    client().invoke(*operation);
  while (const std::optional<history::Operation> write = last_writes_.take(now())) client().invoke(*write);
  run_result_.work += client().work();
  open_triggered();
  transport_->collect();
  if (has_begun) faults.observe_nodes(now(), control_);
  history_.add(history::InstantEnd{now()});
  if (generator_.is_done()) note_done();
  take_sample();
}

/// Activates the faults that were waiting for a log line or a role query, and are now due. A fault's `limit`,
/// its maximum number of hits, applies to all its openings together, so earlier hits are subtracted.
void ProgramWorld::open_triggered() {
  for (const auto& [step, number] : triggers_.take(now(), client())) {
    scenario::Fault rule = faults::rule_of(step, scenario_);
    if (rule.limit && number > 0) {
      const metrics::FaultHits so_far = network_.faults().hits(now()).at(step.fault - 1U);
      *rule.limit -= std::min(*rule.limit, so_far.hit);
      if (rule.limit == 0U) continue;
    }
    network_.faults().open(rule, number);
    cuts_.add(rule, scenario_);
    if (scenario::has_members(scenario_)) next_cuts_ = now();
    history_.add(history::FaultOpened{now(), step.fault});
    note_windows();
    events_.add_windows(rule.window, step.fault, std::max(deadline_, triggered_until()),
                        faults::narration_of(rule, scenario_));
    inspector_.add(step);
  }
}

void ProgramWorld::begin_stability_window() {
  is_in_stability_window_ = true;
  checks_.reset_stability_windows();
  take_sample();
}

/// Records whether each check is satisfied now. That is expensive, so it happens only while a cluster that
/// stays correct could end the run, or could make a tolerance expire.
void ProgramWorld::take_sample() {
  const bool may_end_tolerance = history_.tolerances().may_end();
  if (history_.phase().phase >= Phase::end || (!is_in_stability_window_ && !may_end_tolerance)) return;
  checks_.take_sample(now());
  if (misses_a_node()) last_absence_ = now();
  if (const Tick since = checks_.correct_since(); may_end_tolerance && since != kNever)
    history_.add(history::ClusterRecovered{now(), std::max(since, last_absence_)});
}

void ProgramWorld::note_done() {
  if (history_.phase().phase == Phase::load) history_.add(PhaseChange{now(), Phase::done});
}

/// Records in the history which links the partitions have cut or restored since the last call.
void ProgramWorld::note_cuts() {
  for (NodeId one = 0; one < cluster_.nodes(); ++one)
    for (NodeId other = 0; other < one; ++other) {
      const bool is_cut = cuts_.separate(one, other, now());
      if (is_cut ? cut_.emplace(one, other).second : cut_.erase({one, other}) > 0)
        history_.add(history::LinkChange{now(), one, other, is_cut});
    }
  next_cuts_ = network_.faults().next_window(now());
}

/// Records in the history when the set of open faults changes. Only the checks of servers need that.
void ProgramWorld::note_windows() {
  if (!scenario_.programs.server) return;
  next_window_ = network_.faults().next_window(now());
  history::OpenFaults open = {now(), network_.faults().lasting_at(now())};
  if (std::exchange(open_, open.faults) == open.faults) return;
  for (const FaultId fault : open_)
    if (faults::is_steady(scenario_.faults.at(fault - 1U), scenario_)) open.steady.insert(fault);
  history_.add(open);
}

/// At the end of a round, adds its messages, HTTP requests and IP fragments to the run's totals of traffic
/// that faults could have hit. Traffic during a recovery period is thus left out.
void ProgramWorld::count_exposed_traffic() {
  const std::optional<Sent> before = std::exchange(sent_before_round_, {});
  if (!before) return;
  run_result_.measure(metrics::kExposedMessages)
      .add(static_cast<std::int64_t>(commit_counter_.messages().sent - transport_->spared_packets() -
                                     before->messages));
  run_result_.measure(metrics::kExposedRequests)
      .add(static_cast<std::int64_t>(transport_->requests() - before->requests));
  const metrics::Loss fragments = transport_->fragments();
  run_result_.measure(metrics::kFragments)
      .add(static_cast<std::int64_t>(fragments.sent.value() - before->fragments.sent.value()));
  run_result_.measure(metrics::kLostFragments)
      .add(static_cast<std::int64_t>(fragments.dropped - before->fragments.dropped));
}

void ProgramWorld::heal() {
  run_result_.healed = std::min(run_result_.healed, now());
  count_exposed_traffic();
  generator_.stop();
  note_done();
  control_.end();
  replace_faults({});
}

void ProgramWorld::replace_faults(const std::vector<scenario::Fault>& faults) {
  last_acted_ = std::max(last_acted_, std::min(triggered_until(), now()));
  triggers_.replace(faults);
  cuts_.replace(faults, scenario_);
  network_.faults().replace(faults, now(), control_);
  if (scenario::has_members(scenario_)) note_cuts();
  note_windows();
  history_.add(history::InstantEnd{now()});
}

/// Adds the fault windows up to the end of the current round to the event log and the run log.
void ProgramWorld::add_windows() {
  Tick end = deadline_;
  for (const scenario::Fault& fault : remaining_faults_)
    if (fault.effect == scenario::Effect::settles) end = std::min(end, fault.window.at);
  events_.add_windows(network_.faults(), now(), end);
  for (const scenario::Fault& fault : remaining_faults_)
    if (inspector_.is_on() && fault.window.at <= end && !scenario::has_trigger(fault)) {
      const auto place =
          std::ranges::find(scenario_.faults, fault.name, &scenario::Fault::name) - scenario_.faults.begin();
      inspector_.add(metrics::RunLog::Step{static_cast<FaultId>(place + 1), fault.window.at});
    }
}

void ProgramWorld::end_round() {
  count_exposed_traffic();
  round_ended_ = now();
  std::erase_if(remaining_faults_, [this](const scenario::Fault& fault) { return fault.window.at <= now(); });
  generator_.pause();
  note_wait_of_round();
  replace_faults({});
}

void ProgramWorld::give_up_round() {
  checks_.keep_open_failures();
  note_silent_nodes();
}

Duration ProgramWorld::begin_round() {
  sent_before_round_ = {commit_counter_.messages().sent - transport_->spared_packets(),
                        transport_->requests(), transport_->fragments()};
  const Duration pause = now() - round_ended_;
  for (scenario::Fault& fault : remaining_faults_) fault.window.at += pause;
  deadline_ += pause;
  generator_.resume(pause);
  control_.begin_round();
  history_.add(history::Round{now(), false});
  replace_faults(remaining_faults_);
  add_windows();
  return pause;
}

/// Whether some node is starting, leaving, waiting for a restart, or unresponsive.
bool ProgramWorld::misses_a_node() const {
  return history_.is_any_starting() || has_departures() || control_.orchestrator().has_restarts() ||
         transport_->client().misses_a_node();
}

/// Whether all nodes are available and no check has an open failure. Failures about a write of the last
/// `kToSpread` are ignored, since that write may still be spreading.
bool ProgramWorld::is_correct() const {
  constexpr Duration kToSpread = 10 * kSecond;
  return !misses_a_node() &&
         std::ranges::all_of(checks_.open().failures, [this](const checks::EvaluatedFinding& each) {
           const Version version = each.finding.version;
           return version > 0 &&
                  history_.observed_versions().write(static_cast<VersionIndex>(version - 1)).asked >
                      now() - kToSpread;
         });
}

}  // namespace hearsay::harness
