#include "harness/load_phase.hpp"

#include <algorithm>
#include <optional>

#include "faults/heal.hpp"

namespace hearsay::harness {

LoadPhase::LoadPhase(const scenario::Scenario& scenario, ProgramWorld& world, Stepper& stepper,
                     Recovery& recovery)
    : scenario_(scenario), world_(world), stepper_(stepper), recovery_(recovery) {
  if (const std::optional<faults::Outage> outage = faults::outage(scenario))
    fault_free_since_ = std::min(outage->heals, last_);
  lasts_until_ = std::max(fault_free_since_, scenario.run.length);

  const bool never_ends = std::ranges::any_of(scenario.faults, faults::has_no_end);
  if (never_ends && (!timing_.is_watched || scenario::has_members(scenario)))
    lasts_until_ = std::max(lasts_until_, scenario.plan.limits.open_until);
  if (never_ends ||
      std::ranges::any_of(scenario.faults, [](const auto& fault) { return fault.window.every != 0; }))
    fault_free_since_ = last_;
  stepper.set_expected_end(std::max(lasts_until_ == kNever ? last_ : lasts_until_, writes_end_) +
                           timing_.min_correct_time);
}

void LoadPhase::run() {
  play_round();
  for (std::size_t round = 0; stepper_.is_running() && world_.is_settling(); ++round) {
    const Tick ended = now();
    world_.end_round();
    if (!recovery_.wait_for_next_round()) {
      fault_free_since_ = std::min(fault_free_since_, ended);
      return;
    }
    keep_to_schedule(round);
    postpone(ended, world_.begin_round());
    recovery_.note_round_start();
    play_round();
  }
}

void LoadPhase::play_round() {
  stepper_.step_until(kNever, [this] {
    follow_own_messages();
    if (world_.generator().awaits_messages() && !world_.is_settling()) return kNever;
    const Tick end = earliest_end();  // A separate statement, since `earliest_end` may raise `last_`.
    return std::min(end, last_);
  });
}

/// Returns the time at which the current round may end as things stand now, or kNever if it must continue.
Tick LoadPhase::earliest_end() {
  if (world_.is_settling()) return 0;
  if (const Tick triggered = world_.triggered_until(); triggered > 0) {
    lasts_until_ = std::max(lasts_until_, triggered);
    last_ = std::max(last_, triggered + scenario_.publish.deadline);
  }
  if (!world_.is_fault_free_until(last_)) return kNever;
  if (timing_.is_watched && world_.settles() != kNever) return lasts_until_;
  // The cluster is not correct yet. Wait for `publish.deadline`, the time that a write may take to spread,
  // beyond the last write or fault. `last_`, the latest end of the phase, would be too late, since it also
  // allows for nodes that are slow to restart.
  if (timing_.is_watched)
    return std::min(last_, std::max({lasts_until_, writes_end_, world_.last_acted()})) +
           scenario_.publish.deadline;
  return world_.generator().is_done() && !world_.history().is_any_starting() ? lasts_until_ : kNever;
}

/// Postpones by `pause` all planned times that are later than `after`.
void LoadPhase::postpone(Tick after, Duration pause) {
  Tick expected_end = stepper_.expected_end();
  for (Tick* time : {&last_, &writes_end_, &lasts_until_, &fault_free_since_, &expected_end})
    if (*time > after && *time != kNever) *time += pause;
  stepper_.set_expected_end(expected_end);
}

/// Extends the phase for a program that generates its own writes, since its last one may come later than the
/// scenario planned.
void LoadPhase::follow_own_messages() {
  if (!scenario::generates_own_writes(scenario_)) return;
  writes_end_ = world_.generator().last_message();
  const Tick last = std::max(last_, writes_end_ + scenario_.publish.deadline);
  if (fault_free_since_ == last_) fault_free_since_ = last;
  last_ = last;
  stepper_.set_expected_end(std::max(stepper_.expected_end(), writes_end_ + timing_.min_correct_time));
}

/// If this run repeats the timing of an earlier run (`RunPlan::follows`), waits until the time at which the
/// next round began in that run.
void LoadPhase::keep_to_schedule(std::size_t round) {
  const std::optional<Schedule>& schedule = scenario_.plan.follows;
  if (schedule && round < schedule->rounds.size() && now() < schedule->rounds[round])
    stepper_.step_until(schedule->rounds[round]);
}

}  // namespace hearsay::harness
