#include "harness/recovery.hpp"

#include <bit>
#include <optional>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::harness {

bool Recovery::wait_for_next_round() {
  if (settle()) return true;
  timing_.recovery_period = 0;
  if (scenario_.plan.limits.ends_at_failure) end_early();
  return false;
}

void Recovery::note_round_start() {
  round_began_ = now();
  work_before_round_ = world_.run_result().work;
}

/// Polls the cluster between two rounds until it is correct or the recovery period is over. Returns whether
/// the next round may start.
bool Recovery::settle() {
  const Tick began = now();
  const Duration stability_window =
      scenario_.clients.recheck.value_or(checks::RecoveryWait::kShortStabilityWindow);
  checks::RecoveryWait wait(scenario_, timing_.recovery_period, began - round_began_);
  if (!timing_.is_watched) stepper_.step_until(began + wait.recovery_period());
  world_.client().ask_all();
  std::uint64_t polls = 0;
  do {
    recheck(polls++);
    stepper_.step_until(now() + poll_interval_);
    world_.note_wait_of_round();
    take_sample(wait, began);
    if (world_.too_many_nodes_crashed() || wait.repeats_wanted()) return false;
    if (wait.repeats() && scenario_.plan.limits.wanted.empty() && !world_.is_busy()) {
      world_.run_result().waits.has_short_round = true;
      break;
    }
  } while (stepper_.is_running() && now() < began + wait.recovery_period() &&
           !wait.is_correct_for(stability_window));
  if (!stepper_.is_running()) return false;
  wait.report(world_.run_result().waits);
  if (wait.is_correct_for(0)) return true;
  world_.give_up_round();
  return !stepper_.has_what_it_wants(world_.checks().evaluate_now());
}

void Recovery::take_sample(checks::RecoveryWait& wait, Tick began) {
  const std::uint64_t granted = wait.extra_budget();
  wait.take_sample(now() - began, world_.checks().open(), world_.is_busy(),
                   world_.run_result().work - work_before_round_);
  stepper_.extend_budget(wait.extra_budget() - granted);
}

/// Queries all nodes again, ahead of their regular polling period, if the scenario sets `clients.recheck` and
/// the cluster is not yet correct. `polls` counts the iterations of the caller's wait loop; only the values
/// 1, 2 and 4 cause a query.
void Recovery::recheck(std::uint64_t polls) {
  constexpr std::uint64_t kMaxPolls = 4;
  if (scenario_.clients.recheck && polls <= kMaxPolls && std::has_single_bit(polls) &&
      world_.settles() == kNever)
    world_.client().ask_again();
}

/// Skips the stability window, and most phases after the final read.
void Recovery::end_early() {
  has_ended_early_ = true;
  timing_.min_correct_time = 0;
}

void Recovery::wait(Tick fault_free_since) {
  fault_free_since_ = fault_free_since;
  history::History& history = world_.history();
  if (timing_.is_watched) {
    watched_until_ = now() + scenario_.clients.watch.value_or(0);
    wait_began_ = now();
    history.add(history::PhaseChange{now(), history::Phase::wait});
    world_.begin_stability_window();
    watch_until_correct(timing_.recovery_period);
  } else {
    while (stepper_.is_running() && world_.transport().last_arrival() == kNever)
      stepper_.step_until(now() + kSecond);
    stepper_.step_until(world_.transport().last_arrival());
    history.add(history::PhaseChange{now(), history::Phase::wait, now() + timing_.recovery_period});
    stepper_.step_until(history.phase().until);
  }
  stepper_.step_until(kNever, [this] { return world_.has_departures() ? kNever : 0; });
  stepper_.await(scenario_.programs.start_within, [&] { return history.is_any_starting() ? kNever : 0; });
  for (NodeId node = 0; stepper_.is_running() && node < history.nodes(); ++node)
    if (history.is_starting(node))
      world_.add_crash(
          world_.client().why_not_back(node), checks::kNoRestart, node,
          {metrics::Symptom::silence, metrics::Symptom::failed_start, metrics::Symptom::not_ready});
}

/// Polls until the cluster has been correct for the stability window, or the wait is over. `recovery_period`
/// counts from `wait_began_`, the end of the faults.
void Recovery::watch_until_correct(Duration recovery_period) {
  constexpr std::uint64_t kPollsToShorten = 5;
  const Tick began = wait_began_;
  const auto may_end = [&] {
    if (scenario_.faults.empty() && world_.client().has_observed_nothing()) return Tick{0};
    const Tick settles = world_.settles();
    return settles == kNever ? kNever : std::max(settles, world_.correct_since() + timing_.min_correct_time);
  };
  checks::RecoveryWait wait(scenario_, recovery_period, began - round_began_);
  metrics::RecoveryWaits& waits = world_.run_result().waits;
  const auto is_over = [&] {
    return !stepper_.is_running() || now() >= std::min(began + wait.recovery_period(), may_end());
  };
  for (std::uint64_t polls = 1; !is_over(); ++polls) {
    stepper_.step_until(std::min(began + wait.recovery_period(), now() + poll_interval_), may_end);
    recheck(polls);
    if (polls % kPollsToShorten == 0 && !is_over() && shortens_wait(now() - began)) {
      has_time_left_ = false;
      return;
    }
    if (!stepper_.is_running() || !(wait.is_due(now() - began) || is_over())) continue;
    take_sample(wait, began);
    const bool has_settled = wait.is_correct_for(checks::RecoveryWait::kShortStabilityWindow);
    waits.has_settled |= has_settled;
    waits.is_short = has_settled && !world_.checks().needs_full_ending();
    if (waits.is_short || wait.repeats()) end_early();
    if (has_ended_early_ ||
        (wait.recovery_period() > recovery_period && wait.is_correct_for(timing_.min_correct_time)))
      break;
  }
  wait.report(waits);
  has_time_left_ = now() < began + wait.recovery_period() && !wait.repeats();
}

/// Whether the run may stop waiting, because every remaining violation is one from which earlier runs never
/// recovered (`RunPlan::short_wait`). If so, records how long this run has waited.
bool Recovery::shortens_wait(Duration waited) {
  const std::optional<scenario::ShortWait>& brief = scenario_.plan.short_wait;
  if (!brief || waited < brief->length || !stepper_.is_running()) return false;
  std::vector<checks::EvaluatedFinding> open = world_.checks().evaluate_now().all;
  std::erase_if(open, [](const checks::EvaluatedFinding& each) { return !each.spec->may_recover; });
  if (open.empty() || !std::ranges::all_of(open, [&](const checks::EvaluatedFinding& each) {
        return brief->stems.contains(checks::stem_of(each.finding));
      }))
    return false;
  world_.run_result().measure(checks::kShortenedWait) = {};
  world_.run_result()
      .measure(checks::kShortenedWait)
      .add(now() - std::max(std::min(fault_free_since_, wait_began_), world_.last_acted()));
  return true;
}

void Recovery::read() {
  constexpr int kLastReads = 3;
  // In real time, a slower response means that the node is overloaded with messages.
  constexpr Duration kBusy = kSecond;
  workload::Client& client = world_.client();
  world_.history().add(history::PhaseChange{now(), history::Phase::read});
  for (int tries = 0;
       tries < kLastReads && stepper_.is_running() && (tries == 0 || !client.has_last_responses()); ++tries) {
    const Tick asked = now();
    client.ask_last();
    stepper_.await(workload::kClientWaits, [&] { return client.has_last_responses() ? 0 : kNever; });
    world_.run_result().busy |= !world_.cluster().is_virtual() && now() - asked > kBusy;
  }
}

void Recovery::wait_for_late_failure() {
  const Duration stability_window = transport_of(scenario_).pace(scenario_).min_correct_time;
  const checks::Checks& checks = world_.checks();
  if (stability_window == 0 || timing_.recovery_period == 0 || world_.client().has_observed_nothing() ||
      !(has_time_left_ || checks.has_recent_violation(now(), stability_window)) ||
      checks.open().failures.empty())
    return;
  has_ended_early_ = false;
  timing_.min_correct_time = stability_window;
  watch_until_correct(now() - wait_began_ + timing_.recovery_period);
  if (stepper_.is_running()) read();
}

void Recovery::await_earlier_writes() {
  if (!timing_.is_watched || has_ended_early_ || !has_time_left_) return;
  const bool was_correct = world_.settles() != kNever;
  world_.history().add(history::EarlierWritesAwaited{});
  if (!was_correct || world_.settles() != kNever) return;
  watch_until_correct(timing_.recovery_period);
  if (stepper_.is_running()) read();
}

void Recovery::complete_stability_window() {
  if (timing_.min_correct_time == 0) return;
  const checks::Checks& checks = world_.checks();
  stepper_.step_until(now() + timing_.min_correct_time, [&, relapses = checks.relapses()] {
    return checks.relapses() > relapses ? 0 : checks.satisfied_since() + timing_.min_correct_time;
  });
}

void Recovery::keep_watching() {
  if (!has_ended_early_) watched_until_ = std::max(watched_until_, world_.checks().watch_until());
  if (now() < watched_until_) stepper_.step_until(watched_until_);
}

}  // namespace hearsay::harness
