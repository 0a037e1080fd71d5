#include "programs/phases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "engine/finish.hpp"
#include "faults/heal.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/judge.hpp"
#include "programs/checks/signature.hpp"
#include "programs/host/errors.hpp"
#include "programs/second_runs.hpp"
#include "programs/timeout.hpp"
#include "programs/world.hpp"

namespace hearsay::programs {
namespace {

/// What is still wrong after so long without faults counts as a failure that was seen before, if it has its
/// signature.
constexpr Duration kToShowAgain = 20 * kSecond;

constexpr Duration kStretchOfRound = 3 * kSecond;

class Phases {
 public:
  Phases(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript,
         Tick open_until)
      : scenario_(scenario),
        observer_(observer),
        pace_(transport_of(scenario).pace(scenario)),

        last_(scenario::last_deadline(scenario)),
        world_(scenario, observer, transcript),
        second_runs_(scenario, observer, transcript != nullptr, open_until) {
    if (const std::optional<faults::Outage> outage = faults::outage(scenario))
      calm_since_ = std::min(outage->heals, last_);
    lasts_until_ = std::max(calm_since_, scenario.run.length);
    if (haste_.ends_once_settled) pace_.stays_right = std::min(pace_.stays_right, kStretchOfRound);
    const bool never_ends = std::ranges::any_of(scenario.faults, faults::has_no_end);
    if (never_ends && (!pace_.is_watched || scenario::has_members(scenario)))
      lasts_until_ = std::max(lasts_until_, open_until);
    if (never_ends ||
        std::ranges::any_of(scenario.faults, [](const auto& fault) { return fault.window.every != 0; }))
      calm_since_ = last_;
  }

  OneRun run() try {
    OneRun made = run_all();
    if (!made.why_blind.empty()) made.why_blind = world_.transport().explained(made.why_blind);
    return made;
  } catch (const CannotRun& error) {
    const std::string explained = world_.transport().explained(error.what());
    if (explained == error.what()) throw;
    throw CannotRun(explained);
  }

  /// In place of `run`: how many nodes take a write.
  NodeId count_writers() {
    constexpr std::uint32_t kTries = 3;
    start();
    if (!goes_on()) return 0;
    world_.heal();
    world_.history().add(history::PhaseChange{now(), history::Phase::after});
    step_until(kNever, [this] { return world_.last_writes().tries() >= kTries ? 0 : kNever; });
    return world_.last_writes().takers();
  }

  /// In place of `run`, for a scenario without faults.
  std::optional<history::Calm> measure_calm() {
    idle_ = history::Calm::kWindow;  // a write among the first greetings is a fault of its own
    world_.history().tell(usages_);
    for (const auto phase : {&Phases::start, &Phases::load, &Phases::heal, &Phases::wait})
      if (goes_on()) (this->*phase)();

    history::Calm calm = {.has_writes = false, .spread = world_.settles() == kNever ? kNever : 0};
    const history::Holdings& holdings = world_.history().holdings();
    for (Slot slot = 0; slot < holdings.versions(); ++slot)
      for (NodeId node = 0; node < holdings.nodes(); ++node)
        if (const Tick seen = holdings.trail(slot, node).seen; seen != kNever)
          calm.spread = std::max(calm.spread, seen - holdings.write(slot).asked);
    for (const Tick end = now() + kMinute; goes_on() && now() < end;) {
      const std::uint64_t before = world_.ledger().messages().sent;
      step_until(now() + history::Calm::kWindow);
      calm.packets = std::max(calm.packets, world_.ledger().messages().sent - before);
    }
    calm.usage = std::move(usages_.all);
    return goes_on() ? std::optional(calm) : std::nullopt;
  }

 private:
  struct Usages final : history::Observer {
    void observe(const history::Record& record) override {
      if (const auto* usage = std::get_if<measure::Usage>(&record)) all.push_back(*usage);
    }
    std::vector<measure::Usage> all;
  };

  OneRun run_all() {
    run_phases({&Phases::start, &Phases::load, &Phases::heal, &Phases::wait, &Phases::read,
                &Phases::complete_stretch});
    const bool is_whole = goes_on();
    std::string why_blind = is_whole ? world_.client().why_blind() : "";
    const bool is_over = haste_.ends_once_settled || repeats_itself();
    measure::Outcome outcome = world_.conclude(interrupted_, is_whole, std::min(calm_since_, now()));
    const measure::Programs& found = world_.found();
    if (!world_.has_lost_a_node() && !found.busy && !is_over && why_blind.empty() &&
        !scenario_.faults.empty())
      run_phases({&Phases::rest, &Phases::write_again});
    const bool has_crashed = found.count_of(checks::kCrashes) > 0;
    world_.finish(why_broken_off(), second_runs_);

    outcome.interrupted |= interrupted_ || observer_.interrupted();
    outcome.programs = found;
    return {std::move(outcome), has_crashed ? "" : std::move(why_blind)};
  }

  void run_phases(std::initializer_list<void (Phases::*)()> phases) try {
    for (const auto phase : phases)
      if (goes_on()) (this->*phase)();
  } catch (const host::Abandoned&) {
    interrupted_ = true;
  }

  std::string why_broken_off() {
    return goes_on()                  ? ""
           : world_.found().cut_short ? "\"budget\" in [clients] cut a run short"
                                      : "the run did not come to its end";
  }

  Tick now() const { return world_.now(); }
  bool goes_on() { return !interrupted_ && !has_failed_ && !world_.found().cut_short; }

  /// Goes on until `end`, or until the time that `may_end` returns.
  void step_until(Tick end, auto may_end) {
    for (Tick until = 0; goes_on() && (until = std::min(end, may_end())) > now();) {
      world_.step(until);
      watch();
    }
  }
  void step_until(Tick end) {
    step_until(end, [] { return kNever; });
  }

  /// The same for what programs must answer. In real time, they get longer than `most` while they compute.
  void await(Duration most, auto may_end) {
    Timeout timeout(most, now());
    const auto work = [this] { return world_.cluster().is_virtual() ? 0 : world_.cluster().work(); };
    step_until(kNever,
               [&] { return timeout.is_over(now(), work) ? 0 : std::min(timeout.next(), may_end()); });
  }

  /// Call this after each step.
  void watch() {
    if (const std::optional<std::uint64_t>& budget = scenario_.clients.budget)
      world_.found().cut_short = world_.found().work > *budget;
    if (std::optional<measure::Finding> flood = world_.transport().flood()) {
      note(flood->text + " at " + shown_time(now()), flood->flaw, flood->node, {measure::Symptom::crash});
      has_failed_ = true;
    }
    if (const std::size_t count = world_.found().findings.size();
        std::exchange(findings_seen_, count) != count)
      has_failed_ |= has_what_it_wants(
          checks::judge(scenario_, world_.found().findings, world_.history().excuses().all()));
    interrupted_ = observer_.interrupted();
    const auto real = std::chrono::steady_clock::now();
    if (real < next_progress_) return;
    next_progress_ = real + std::chrono::milliseconds(100);
    observer_.progress(engine::progress_of(world_.ledger(), world_.history().has_begun() ? now() : 0, last_));
  }

  /// Whether a run in haste has shown what it was made for.
  bool has_what_it_wants(const checks::Rulings& rulings) const {
    if (!scenario_.programs.traced.empty())
      return std::ranges::count_if(
                 rulings.all, [](const checks::Ruling& each) { return each.finding.ending.has_value(); }) >=
                 std::ssize(scenario_.programs.traced) &&
             std::ranges::all_of(scenario_.programs.traced,
                                 [this](const auto& each) { return each.at <= now(); });
    return haste_.ends_at_failure && std::ranges::any_of(rulings.all, [this](const checks::Ruling& each) {
             return haste_.wanted.empty() ? each.standing == checks::Standing::fails && !was_seen(each)
                                          : each.standing <= checks::Standing::known &&
                                                checks::is_named_by(each.finding, haste_.wanted);
           });
  }

  bool was_seen(const checks::Ruling& ruling) const {
    return std::ranges::any_of(
        haste_.seen, [&](const std::string& each) { return checks::is_named_by(ruling.finding, each); });
  }

  /// Whether the failures that time may still mend have been seen in earlier runs: the wanted one, or all.
  bool repeats_itself() const {
    if (haste_.seen.empty()) return false;
    const std::vector<checks::Ruling> open = world_.checks().open_failures();
    const auto seen =
        std::ranges::count_if(open, [this](const checks::Ruling& each) { return was_seen(each); });
    return seen > 0 && (!haste_.wanted.empty() || seen == std::ssize(open));
  }

  void note(const std::string& text, const measure::Flaw& flaw, NodeId node,
            std::vector<measure::Symptom> symptoms) {
    world_.history().add(
        measure::Finding{.text = text,
                         .flaw = flaw,
                         .node = node,
                         .at = now(),
                         .figure = std::string(checks::kCrashes),
                         .scope = {std::move(symptoms)},
                         .takes_out = node == kInitiator ? std::nullopt : std::optional(node)});
  }

  /// Starts all nodes, and waits until the cluster has formed. Throws CannotRun if it does not, since the
  /// description is then wrong; unless a node has crashed, or has shown a new failure.
  void start() try {
    workload::Client& client = world_.client();
    world_.start_all();
    await(scenario_.programs.start_within + (world_.cluster().is_virtual() ? World::kStartsWithin : 0),
          [&] { return client.forms(); });
    if (!goes_on()) return;
    if (client.forms() > now()) throw CannotRun(client.why_not_formed());
    world_.history().add(history::PhaseChange{now(), history::Phase::idle});
    if (world_.cluster().is_virtual()) step_until(now() + idle_);
    if (goes_on()) world_.begin();
  } catch (const CannotRun&) {
    has_failed_ = std::ranges::any_of(
        checks::judge(scenario_, world_.found().findings).all, [](const checks::Ruling& each) {
          return each.standing == checks::Standing::fails ||
                 (each.standing <= checks::Standing::follows && each.figure->name == checks::kCrashes);
        });
    if (!has_failed_) throw;
  }

  void load() {
    const auto may_end = [this] {
      if (world_.is_settling()) return Tick{0};
      if (const Tick cued = world_.cued_until(); cued > 0) {
        lasts_until_ = std::max(lasts_until_, cued);
        last_ = std::max(last_, cued + scenario_.publish.deadline);
      }
      if (!world_.is_calm_until(last_)) return kNever;
      if (pace_.is_watched && world_.settles() != kNever) return lasts_until_;
      if (pace_.is_watched)  // `last_` allows for nodes that are slow to restart
        return std::min(last_, std::max({lasts_until_, writes_end_, world_.last_acted()})) +
               scenario_.publish.deadline;
      return world_.generator().is_done() && !world_.history().is_any_starting() ? lasts_until_ : kNever;
    };
    const auto play_round = [&] {
      step_until(kNever, [&] {
        const Tick end = may_end();
        return std::min(end, last_);
      });
    };
    for (play_round(); goes_on() && world_.is_settling(); play_round()) {
      const Tick ended = now();
      world_.end_round();
      if (!settle()) {
        calm_since_ = std::min(calm_since_, ended);
        pace_.quiet = 0;  // it is over
        return;
      }
      const Duration pause = world_.begin_round();
      for (Tick* time : {&last_, &writes_end_, &lasts_until_, &calm_since_})
        if (*time > ended && *time != kNever) *time += pause;
    }
  }

  /// Waits between two rounds, at most for the quiet time. What is still wrong then counts as a failure.
  /// Returns false if the run ends here.
  bool settle() {
    const Tick end = now() + pace_.quiet;
    if (!pace_.is_watched) step_until(end);
    world_.client().ask_all();
    Tick since = kNever;
    const Tick shown = now() + kToShowAgain;
    do {
      step_until(now() + kSecond);
      since = world_.has_settled() ? std::min(since, now()) : kNever;
      if (world_.has_fallen() || (now() == shown && !haste_.wanted.empty() && repeats_itself())) return false;
    } while (goes_on() && now() < end && (since == kNever || now() < since + kStretchOfRound));
    if (!goes_on()) return false;
    if (since != kNever) return true;
    world_.give_up_round();
    return !has_what_it_wants(world_.checks().judge_now());
  }

  void heal() { world_.heal(); }

  /// Gives the nodes time to repair what they lost. A node that was killed late may still be starting after
  /// that. One that never gets ready has a bug.
  void wait() {
    history::History& history = world_.history();
    if (pace_.is_watched) {
      history.add(history::PhaseChange{now(), history::Phase::wait});
      world_.begin_stretch();
      const auto may_end = [&] {
        if (scenario_.faults.empty() && world_.client().is_blind()) return Tick{0};
        const Tick settles = world_.settles();
        return settles == kNever ? kNever : std::max(settles, world_.right_since() + pace_.stays_right);
      };
      const Tick end = now() + pace_.quiet;
      if (!haste_.seen.empty()) step_until(std::min(end, now() + kToShowAgain), may_end);
      if (repeats_itself())
        pace_.stays_right = 0;
      else
        step_until(end, may_end);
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
             {measure::Symptom::silence, measure::Symptom::failed_start});
  }

  /// A node that gives no answer, or an error, is asked again.
  void read() {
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
    if (goes_on()) client.end_last_read();
  }

  /// A check may have become content only just before the quiet time was over. The run goes on until it has
  /// stayed so for the whole stretch. If it complains again, the run ends at that moment.
  void complete_stretch() {
    if (pace_.stays_right == 0) return;
    const checks::Checks& checks = world_.checks();
    step_until(now() + pace_.stays_right, [&, relapses = checks.relapses()] {
      return checks.relapses() > relapses ? 0 : checks.content_since() + pace_.stays_right;
    });
  }

  /// Most doubts end when a cluster without writes is as busy, or after a short watch. Only the others are
  /// worth a run with the same writes, and of the same age.
  void rest() {
    constexpr Duration kMost = 5 * kMinute;
    if (checks::judge(scenario_, world_.found().findings, world_.history().excuses().all()).has_new_failure())
      return;
    NodeId up = 0;
    for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
      up += world_.history().is_up(node) ? 1U : 0U;
    for (const bool has_writes : {false, true}) {
      const std::optional<history::Calm> calm =
          goes_on() && world_.checks().are_in_doubt()
              ? second_runs_.calm(std::max<NodeId>(up, 1), has_writes, now())
              : std::nullopt;
      if (!calm) return;
      world_.history().add(*calm);
      world_.history().add(history::PhaseChange{now(), history::Phase::rest});
      step_until(now() + (has_writes ? kMost : 2 * history::Calm::kWindow),
                 [this] { return world_.checks().are_in_doubt() ? now() + kSecond : 0; });
    }
  }

  /// Some programs take writes only at a leader. So if a node refuses, a run without faults shows how many
  /// must take them.
  void write_again() {
    history::History& history = world_.history();
    if (scenario_.publish.versions == 0) return;

    const workload::LastWrites& writes = world_.last_writes();
    history.add(history::PhaseChange{now(), history::Phase::after});
    step_until(kNever, [&] { return writes.tries() > 0 ? 0 : kNever; });
    if (!goes_on() || writes.takers() == writes.nodes()) return;
    const NodeId writers = second_runs_.writers();
    history.add(history::PhaseChange{.at = now(), .phase = history::Phase::after, .writers = writers});
    step_until(
        now() + std::max(transport_of(scenario_).pace(scenario_).quiet, 2 * scenario_.publish.deadline),
        [&] { return writes.takers() >= std::min(writers, writes.nodes()) ? 0 : kNever; });
  }

  const scenario::Scenario& scenario_;
  const scenario::Programs::Haste& haste_ = scenario_.programs.haste;
  engine::Observer& observer_;
  Pace pace_;

  Tick last_;  // the load ends then at the latest
  Tick writes_end_ = static_cast<Tick>(scenario_.publish.versions) * scenario_.publish.interval;
  World world_;
  SecondRuns second_runs_;
  Tick lasts_until_ = 0;  // and not before this
  Tick calm_since_ = 0;
  Duration idle_ = workload::idle_time(scenario_);
  std::chrono::steady_clock::time_point next_progress_;
  bool interrupted_ = false;
  bool has_failed_ = false;  // so that the run cannot go on
  std::size_t findings_seen_ = 0;
  Usages usages_;
};

}  // namespace

OneRun run_once(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript,
                Tick open_until) {
  return Phases(scenario, observer, transcript, open_until).run();
}

std::optional<history::Calm> measure_calm(const scenario::Scenario& scenario, engine::Observer& observer) {
  Transcript unused;
  return Phases(scenario, observer, &unused, kNever).measure_calm();
}

NodeId count_writers(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual) {
  Transcript unused;
  return Phases(scenario, observer, is_virtual ? &unused : nullptr, kNever).count_writers();
}

}  // namespace hearsay::programs
