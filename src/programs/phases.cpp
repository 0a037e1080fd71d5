#include "programs/phases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "checks/flaws.hpp"
#include "faults/heal.hpp"
#include "host/errors.hpp"
#include "programs/calm.hpp"
#include "programs/timeout.hpp"
#include "programs/world.hpp"
#include "run/finish.hpp"

namespace hearsay::programs {
namespace {

class Phases {
 public:
  Phases(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript, Tick open_until)
      : scenario_(scenario),
        observer_(observer),
        pace_(transport_of(scenario).pace(scenario)),
        last_(scenario::last_deadline(scenario)),
        world_(scenario, observer, transcript) {
    if (const std::optional<faults::Outage> outage = faults::outage(scenario))
      calm_since_ = std::min(outage->heals, last_);
    lasts_until_ = std::max(calm_since_, scenario.run.length);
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
    return goes_on() ? std::optional(calm) : std::nullopt;
  }

 private:
  /// Observes a second run, of which the user sees nothing.
  struct Quiet final : run::Observer {
    explicit Quiet(run::Observer& of_run) : outer(of_run) {}
    bool interrupted() override { return outer.interrupted(); }
    run::Observer& outer;
  };

  OneRun run_all() {
    try {
      for (const auto phase : {&Phases::start, &Phases::load, &Phases::heal, &Phases::wait, &Phases::read})
        if (goes_on()) (this->*phase)();
    } catch (const host::Abandoned&) {
      interrupted_ = true;
    }
    const bool is_whole = goes_on();
    std::string why_blind = is_whole ? world_.client().why_blind() : "";
    measure::Outcome outcome = world_.conclude(interrupted_, is_whole, std::min(calm_since_, now()));
    measure::Programs& found = outcome.programs.value();
    const bool has_crashed = found.count_of(checks::kCrashes) > 0;
    try {
      const bool is_sound =
          is_whole && !has_crashed && !found.busy && why_blind.empty() && !scenario_.faults.empty();
      if (is_sound && checks::failures_in(found).empty()) rest();
      if (is_sound && goes_on()) write_again();
    } catch (const host::Abandoned&) {
      interrupted_ = true;
    }
    world_.finish(goes_on(), found);
    return {std::move(outcome), has_crashed ? "" : std::move(why_blind)};
  }

  Tick now() const { return world_.now(); }
  bool goes_on() { return !interrupted_ && !floods_ && !world_.found().cut_short; }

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
      note(flood->text + " at " + shown_time(now()), flood->flaw, flood->node);
      floods_ = true;
    }
    interrupted_ = observer_.interrupted();
    const auto real = std::chrono::steady_clock::now();
    if (real < next_progress_) return;
    next_progress_ = real + std::chrono::milliseconds(100);
    observer_.progress(run::progress_of(world_.ledger(), world_.history().has_begun() ? now() : 0, last_));
  }

  void note(const std::string& text, const measure::Flaw& flaw, NodeId node) {
    world_.history().add(measure::Finding{
        .text = text, .flaw = flaw, .node = node, .at = now(), .figure = std::string(checks::kCrashes)});
  }

  void start() {
    workload::Client& client = world_.client();
    world_.start_all();
    await(scenario_.programs.start_within + (world_.cluster().is_virtual() ? World::kStartsWithin : 0),
          [&] { return client.forms(); });
    if (!goes_on()) return;
    if (client.forms() > now()) throw CannotRun(client.why_not_formed());
    world_.history().add(history::PhaseChange{now(), history::Phase::idle});
    if (world_.cluster().is_virtual()) step_until(now() + idle_);
    if (goes_on()) world_.begin();
  }

  void load() {
    const auto may_end = [this] {
      if (!world_.is_calm_until(last_)) return kNever;
      if (pace_.is_watched) return std::max(lasts_until_, world_.settles());
      return world_.generator().is_done() && !world_.history().is_any_starting() ? lasts_until_ : kNever;
    };
    step_until(last_, may_end);
  }

  void heal() { world_.heal(); }

  /// Gives the nodes time to repair what they lost. A node that was killed late may still be starting after
  /// that. One that never gets ready has a bug.
  void wait() {
    history::History& history = world_.history();
    if (pace_.is_watched) {
      history.add(history::PhaseChange{now(), history::Phase::wait});
      Tick right_since = kNever;
      step_until(now() + pace_.quiet, [&] {
        if (scenario_.faults.empty() && world_.client().is_blind()) return Tick{0};
        const Tick settles = world_.settles();
        right_since = settles == kNever ? kNever : std::min(right_since, now());
        return settles == kNever ? kNever : std::max(settles, right_since + pace_.stays_right);
      });
    } else {
      while (goes_on() && world_.transport().last_arrival() == kNever) step_until(now() + kSecond);
      step_until(world_.transport().last_arrival());
      history.add(history::PhaseChange{now(), history::Phase::wait, now() + pace_.quiet});
      step_until(history.phase().until);
    }
    step_until(kNever, [this] { return world_.has_departures() ? kNever : 0; });
    await(scenario_.programs.start_within, [&] { return history.is_any_starting() ? kNever : 0; });
    for (NodeId node = 0; goes_on() && node < history.nodes(); ++node)
      if (history.is_starting(node)) note(world_.client().why_not_back(node), checks::kNoRestart, node);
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

  /// Most doubts end when a cluster without writes is as busy, or after a short watch. Only the others are
  /// worth a run with the same writes. Another release may rightly send more.
  void rest() {
    constexpr Duration kMost = 5 * kMinute;
    if (std::ranges::any_of(scenario_.faults,
                            [](const scenario::Fault& fault) { return fault.has("command"); }))
      return;
    for (const bool has_writes : {false, true}) {
      const std::optional<history::Calm> calm =
          goes_on() && world_.is_in_doubt() ? ask_calm(has_writes) : std::nullopt;
      if (!calm) return;
      world_.history().add(*calm);
      world_.history().add(history::PhaseChange{now(), history::Phase::rest});
      step_until(now() + (has_writes ? kMost : 2 * history::Calm::kWindow),
                 [this] { return world_.is_in_doubt() ? now() + kSecond : 0; });
    }
  }

  /// Nothing if the cluster does not run without the faults.
  std::optional<history::Calm> ask_calm(bool has_writes) try {
    return calm_of(scenario_, has_writes, [this](const scenario::Scenario& calm) {
      Quiet quiet(observer_);
      Transcript unused;
      return Phases(calm, quiet, &unused, kNever).measure_calm();
    });
  } catch (const CannotRun&) {
    return {};
  }

  /// Some programs take writes only at a leader. So if a node refuses, a run without faults shows how many
  /// must take them.
  void write_again() {
    history::History& history = world_.history();
    if (scenario_.publish.versions == 0) return;
    for (NodeId node = 0; node < history.nodes(); ++node)
      if (!history.is_up(node)) return;
    const workload::LastWrites& writes = world_.last_writes();
    history.add(history::PhaseChange{now(), history::Phase::after});
    step_until(kNever, [&] { return writes.tries() > 0 ? 0 : kNever; });
    if (!goes_on() || writes.takers() == writes.nodes()) return;
    const NodeId writers = writers_without_faults();
    history.add(history::PhaseChange{.at = now(), .phase = history::Phase::after, .writers = writers});
    step_until(now() + std::max(pace_.quiet, 2 * scenario_.publish.deadline),
               [&] { return writes.takers() >= writers ? 0 : kNever; });
  }

  NodeId writers_without_faults() {
    Quiet quiet(observer_);
    const scenario::Scenario calm = without_faults(scenario_);
    Transcript unused;
    return Phases(calm, quiet, world_.cluster().is_virtual() ? &unused : nullptr, kNever).count_writers();
  }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  Pace pace_;
  Tick last_;  // the load ends then at the latest
  World world_;
  Tick lasts_until_ = 0;  // and not before this
  Tick calm_since_ = 0;
  Duration idle_ = workload::idle_time(scenario_);
  std::chrono::steady_clock::time_point next_progress_;
  bool interrupted_ = false;
  bool floods_ = false;
};

}  // namespace

OneRun run_once(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript,
                Tick open_until) {
  return Phases(scenario, observer, transcript, open_until).run();
}

}  // namespace hearsay::programs
