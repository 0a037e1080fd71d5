#include "harness/phases.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/judging/signature.hpp"
#include "checks/kinds.hpp"
#include "faults/heal.hpp"
#include "host/errors.hpp"

namespace hearsay::harness {

Phases::Phases(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript)
    : AfterTheRead(scenario, observer, transcript), pace_(transport_of(scenario).pace(scenario)) {
  if (const std::optional<faults::Outage> outage = faults::outage(scenario))
    fault_free_since_ = std::min(outage->heals, last_);
  lasts_until_ = std::max(fault_free_since_, scenario.run.length);

  const bool never_ends = std::ranges::any_of(scenario.faults, faults::has_no_end);
  if (never_ends && (!pace_.is_watched || scenario::has_members(scenario)))
    lasts_until_ = std::max(lasts_until_, limits_.open_until);
  if (never_ends ||
      std::ranges::any_of(scenario.faults, [](const auto& fault) { return fault.window.every != 0; }))
    fault_free_since_ = last_;
  expected_end_ = std::max(lasts_until_ == kNever ? last_ : lasts_until_, writes_end_) + pace_.stays_right;
}

OneRun Phases::run_all() {
  run_phases({&Phases::start, &Phases::load, &Phases::heal, &Phases::wait, &Phases::read, &Phases::look_again,
              &Phases::await_earlier_writes, &Phases::end_read, &Phases::complete_stretch,
              &Phases::look_for_own_numbers});
  const bool is_whole = goes_on();
  std::string why_blind = is_whole ? world_.client().why_blind() : "";
  if (!why_blind.empty()) why_blind = world_.transport().explained(why_blind);  // while the nodes still run

  metrics::Outcome outcome = world_.conclude(interrupted_, is_whole, std::min(fault_free_since_, now()));
  const metrics::ProgramResult& found = world_.found();
  if (is_whole && why_blind.empty())
    announce_failure(checks::judge(scenario_, found.findings, world_.history().excuses().all()), true);
  if (!world_.has_lost_a_node() && !found.busy && why_blind.empty())
    run_phases({&Phases::watch, &Phases::rest, &Phases::write_again});
  add_last_reference();
  // The description is not to blame if nodes have crashed or failed for good, or if containers do not serve.
  const bool is_explained = found.count_of(checks::kCrashes) > 0 || has_lasting_failure() ||
                            (scenario::has_containers(scenario_.programs) &&
                             world_.client().do_writes_fail() && found.count_of(checks::kBroken) > 0);
  world_.finish(outcome, why_broken_off(),
                std::bind_front(&Answers::without_excuses, &answers_, std::cref(scenario_)));

  outcome.interrupted |= interrupted_ || observer_.interrupted();
  return {std::move(outcome), is_explained ? "" : std::move(why_blind), world_.client().do_writes_fail(),
          checks::forgetting_in(scenario_, world_.history())};
}

void Phases::run_phases(std::initializer_list<void (Phases::*)()> phases) try {
  for (const auto phase : phases)
    if (goes_on()) (this->*phase)();
} catch (const host::Abandoned&) {
  interrupted_ = true;
}

bool Phases::has_lasting_failure() {
  return std::ranges::any_of(
      checks::judge(scenario_, world_.found().findings, world_.history().excuses().all()).all,
      [](const checks::JudgedFinding& each) {
        return each.status == checks::FindingStatus::fails && !each.spec->may_mend;
      });
}

std::string Phases::why_broken_off() {
  return goes_on()                  ? ""
         : world_.found().cut_short ? checks::why_cut_short(world_.found())
                                    : "the run ended early";
}

/// Starts all nodes, and waits until the cluster has formed. Throws CannotRun if it does not, since the
/// description is then wrong; unless a node has crashed, or has shown a new failure.
void Phases::start() try {
  workload::Client& client = world_.client();
  world_.start_all();
  await(scenario_.programs.start_within + (world_.cluster().is_virtual() ? ProgramRun::kStartsWithin : 0),
        [&] { return client.forms(); });
  if (scenario_.programs.server && goes_on() && client.forms() != kNever && client.forms() > now())
    step_until(client.forms());
  if (!goes_on()) return;
  if (client.forms() > now()) throw CannotRun(client.why_not_formed());
  world_.history().add(history::PhaseChange{now(), history::Phase::idle});
  if (world_.cluster().is_virtual() || scenario_.run.age) idle_until(now() + idle_);
  if (goes_on()) world_.begin();
} catch (const CannotRun&) {
  has_failed_ = std::ranges::any_of(
      checks::judge(scenario_, world_.found().findings).all, [](const checks::JudgedFinding& each) {
        return each.status == checks::FindingStatus::fails ||
               (each.status <= checks::FindingStatus::follows && each.spec->name == checks::kCrashes);
      });
  if (!has_failed_) throw;
}

void Phases::load() {
  const auto may_end = [this] {
    if (world_.is_settling()) return Tick{0};
    if (const Tick cued = world_.cued_until(); cued > 0) {
      lasts_until_ = std::max(lasts_until_, cued);
      last_ = std::max(last_, cued + scenario_.publish.deadline);
    }
    if (!world_.is_fault_free_until(last_)) return kNever;
    if (pace_.is_watched && world_.settles() != kNever) return lasts_until_;
    if (pace_.is_watched)  // `last_` allows for nodes that are slow to restart
      return std::min(last_, std::max({lasts_until_, writes_end_, world_.last_acted()})) +
             scenario_.publish.deadline;
    return world_.generator().is_done() && !world_.history().is_any_starting() ? lasts_until_ : kNever;
  };
  const auto play_round = [&] {
    step_until(kNever, [&] {
      follow_own_messages();
      if (world_.generator().awaits_messages() && !world_.is_settling()) return kNever;
      const Tick end = may_end();
      return std::min(end, last_);
    });
  };
  std::size_t rounds = 0;
  for (play_round(); goes_on() && world_.is_settling(); play_round()) {
    const Tick ended = now();
    world_.end_round();
    if (!settle()) {
      fault_free_since_ = std::min(fault_free_since_, ended);
      pace_.quiet = 0;  // it is over
      if (limits_.ends_at_failure) end_early();
      return;
    }
    keep_to_schedule(rounds++);
    const Duration pause = world_.begin_round();
    round_began_ = now();
    work_before_round_ = world_.found().work;
    for (Tick* time : {&last_, &writes_end_, &lasts_until_, &fault_free_since_, &expected_end_})
      if (*time > ended && *time != kNever) *time += pause;
  }
}

/// The last message of a program may come later than the scenario has planned its last write.
void Phases::follow_own_messages() {
  if (!scenario::makes_messages(scenario_)) return;
  writes_end_ = world_.generator().last_message();
  const Tick last = std::max(last_, writes_end_ + scenario_.publish.deadline);
  if (fault_free_since_ == last_) fault_free_since_ = last;
  last_ = last;
  expected_end_ = std::max(expected_end_, writes_end_ + pace_.stays_right);
}

/// Waits until the next round begins in the schedule that this run follows.
void Phases::keep_to_schedule(std::size_t round) {
  const std::optional<Schedule>& schedule = scenario_.plan.follows;
  if (schedule && round < schedule->rounds.size() && now() < schedule->rounds[round])
    step_until(schedule->rounds[round]);
}

/// Waits between two rounds, at most for the quiet time. What is still wrong then counts as a failure.
/// Returns false if the run ends here.
bool Phases::settle() {
  const Tick began = now();
  const Duration stretch = scenario_.clients.recheck.value_or(checks::RecoveryWait::kShortStretch);
  checks::RecoveryWait wait(limits_, pace_.quiet, began - round_began_);
  if (!pace_.is_watched) step_until(began + wait.quiet());
  world_.client().ask_all();
  std::uint64_t looks = 0;
  do {
    recheck(looks++);
    step_until(now() + between_looks_);
    world_.note_wait_of_round();
    look(wait, began);
    if (world_.too_many_nodes_crashed() || wait.repeats_wanted()) return false;
    if (wait.repeats() && limits_.wanted.empty() && !world_.is_busy()) {
      world_.found().waits.has_short_round = true;
      break;
    }
  } while (goes_on() && now() < began + wait.quiet() && !wait.is_right_for(stretch));
  if (!goes_on()) return false;
  wait.report(world_.found().waits);
  if (wait.is_right_for(0)) return true;
  world_.give_up_round();
  return !has_what_it_wants(world_.checks().judge_now());
}

void Phases::look(checks::RecoveryWait& wait, Tick began) {
  const std::uint64_t granted = wait.extra_budget();
  wait.look(now() - began, world_.checks().open(), world_.is_busy(),
            world_.found().work - work_before_round_);
  extra_budget_ += wait.extra_budget() - granted;
}

/// With "recheck", asks the nodes again after 1, 2 and 4 looks, unless all is well.
void Phases::recheck(std::uint64_t looks) {
  constexpr std::uint64_t kMaxLooks = 4;
  if (scenario_.clients.recheck && looks <= kMaxLooks && std::has_single_bit(looks) &&
      world_.settles() == kNever)
    world_.client().ask_again();
}

/// Leaves out the last stretch, and all phases after the last read.
void Phases::end_early() {
  has_ended_early_ = true;
  pace_.stays_right = 0;
}

/// Waits until all has been well for the last stretch, at most for the quiet time.
void Phases::wait_and_watch() {
  watched_until_ = now() + scenario_.clients.watch.value_or(0);
  wait_began_ = now();
  world_.history().add(history::PhaseChange{now(), history::Phase::wait});
  world_.begin_stretch();
  watch_until_right(pace_.quiet);
}

/// `quiet` counts from the end of the faults.
void Phases::watch_until_right(Duration quiet) {
  constexpr std::uint64_t kLooksToShorten = 5;
  const Tick began = wait_began_;
  const auto may_end = [&] {
    if (scenario_.faults.empty() && world_.client().is_blind()) return Tick{0};
    const Tick settles = world_.settles();
    return settles == kNever ? kNever : std::max(settles, world_.right_since() + pace_.stays_right);
  };
  checks::RecoveryWait wait(limits_, quiet, began - round_began_);
  metrics::RecoveryWaits& waits = world_.found().waits;
  const auto is_over = [&] { return !goes_on() || now() >= std::min(began + wait.quiet(), may_end()); };
  for (std::uint64_t looks = 1; !is_over(); ++looks) {
    step_until(std::min(began + wait.quiet(), now() + between_looks_), may_end);
    recheck(looks);
    if (looks % kLooksToShorten == 0 && !is_over() && shortens_wait(now() - began)) {
      has_time_left_ = false;
      return;
    }
    if (!goes_on() || !(wait.is_due(now() - began) || is_over())) continue;
    look(wait, began);
    const bool has_settled = wait.is_right_for(checks::RecoveryWait::kShortStretch);
    waits.has_settled |= has_settled;
    waits.is_short = has_settled && !world_.checks().needs_full_ending();
    if (waits.is_short || wait.repeats()) end_early();
    if (has_ended_early_ || (wait.quiet() > quiet && wait.is_right_for(pace_.stays_right))) break;
  }
  wait.report(waits);
  has_time_left_ = now() < began + wait.quiet() && !wait.repeats();
}

/// Whether the run may stop waiting, since earlier runs have waited in vain for all that is still wrong.
bool Phases::shortens_wait(Duration waited) {
  const std::optional<scenario::ShortWait>& brief = scenario_.plan.short_wait;
  if (!brief || waited < brief->length || !goes_on()) return false;
  std::vector<checks::JudgedFinding> open = world_.checks().judge_now().all;
  std::erase_if(open, [](const checks::JudgedFinding& each) { return !each.spec->may_mend; });
  if (open.empty() || !std::ranges::all_of(open, [&](const checks::JudgedFinding& each) {
        return brief->stems.contains(checks::stem_of(each.finding));
      }))
    return false;
  world_.found().measure(checks::kShortenedWait) = {};
  world_.found()
      .measure(checks::kShortenedWait)
      .add(now() - std::max(std::min(fault_free_since_, wait_began_), world_.last_acted()));
  return true;
}

/// A failure that shows only at the last look has had no time to mend. So it gets one more quiet time.
void Phases::look_again() {
  const Duration stretch = transport_of(scenario_).pace(scenario_).stays_right;
  const checks::Checks& checks = world_.checks();
  if (stretch == 0 || pace_.quiet == 0 || world_.client().is_blind() ||
      !(has_time_left_ || checks.has_fresh_complaint(now(), stretch)) || checks.open().failures.empty())
    return;
  has_ended_early_ = false;
  pace_.stays_right = stretch;
  watch_until_right(now() - wait_began_ + pace_.quiet);
  if (goes_on()) read();
}

/// The writes from before the last end of a node get the rest of the quiet time. That comes last, so that
/// it adds no late write to the rates.
void Phases::await_earlier_writes() {
  if (!pace_.is_watched || has_ended_early_ || !has_time_left_) return;
  const bool was_right = world_.settles() != kNever;
  world_.history().add(history::EarlierWritesAwaited{});
  if (!was_right || world_.settles() != kNever) return;
  watch_until_right(pace_.quiet);
  if (goes_on()) read();
}

void Phases::heal() { world_.heal(); }

/// Gives the nodes time to repair what they lost. A node that was killed late may still be starting after
/// that. One that never gets ready has a bug.
void Phases::wait() {
  history::History& history = world_.history();
  if (pace_.is_watched) {
    wait_and_watch();
  } else {
    while (goes_on() && world_.transport().last_arrival() == kNever) step_until(now() + kSecond);
    step_until(world_.transport().last_arrival());
    history.add(history::PhaseChange{now(), history::Phase::wait, now() + pace_.quiet});
    step_until(history.phase().until);
  }
  step_until(kNever, [this] { return world_.has_departures() ? kNever : 0; });
  await(scenario_.programs.start_within, [&] { return history.is_any_starting() ? kNever : 0; });
  for (NodeId node = 0; goes_on() && node < history.nodes(); ++node)
    if (history.is_starting(node))
      note(world_.client().why_not_back(node), checks::kNoRestart, node,
           {metrics::Symptom::silence, metrics::Symptom::failed_start, metrics::Symptom::not_ready});
}

/// A node that gives no answer, or an error, is asked again.
void Phases::read() {
  constexpr int kLastReads = 3;
  constexpr Duration kBusy = kSecond;  // a node that needs longer to answer has too many messages to read
  workload::Client& client = world_.client();
  world_.history().add(history::PhaseChange{now(), history::Phase::read});
  for (int tries = 0; tries < kLastReads && goes_on() && (tries == 0 || !client.has_last_answers());
       ++tries) {
    const Tick asked = now();
    client.ask_last();
    await(workload::kClientWaits, [&] { return client.has_last_answers() ? 0 : kNever; });
    world_.found().busy |= !world_.cluster().is_virtual() && now() - asked > kBusy;
  }
}

void Phases::end_read() { world_.client().end_last_read(); }

/// A check may have become content only just before the quiet time was over. The run goes on until it has
/// stayed so for the whole stretch. If it complains again, the run ends at that moment.
void Phases::complete_stretch() {
  if (pace_.stays_right == 0) return;
  const checks::Checks& checks = world_.checks();
  step_until(now() + pace_.stays_right, [&, relapses = checks.relapses()] {
    return checks.relapses() > relapses ? 0 : checks.content_since() + pace_.stays_right;
  });
}

void Phases::watch() {
  if (!has_ended_early_) watched_until_ = std::max(watched_until_, world_.checks().watch_until());
  if (now() < watched_until_) step_until(watched_until_);
}

}  // namespace hearsay::harness
