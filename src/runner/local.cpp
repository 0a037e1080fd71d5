#include "runner/local.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <mutex>

#include "runner/interrupt.hpp"
#include "runner/listening.hpp"
#include "runner/runs_at_once.hpp"
#include "runner/worlds.hpp"

namespace hearsay::runner {
namespace {

/// Passes everything on to a watch, and also ends the runs after a signal.
class SignalWatch final : public ForwardingObserver<RunWatcher> {
 public:
  using ForwardingObserver::ForwardingObserver;

  void done(std::uint32_t runs) override { next_.done(runs); }
  bool skips(std::size_t index) override { return next_.skips(index); }
  bool may_skip(std::size_t index) override { return next_.may_skip(index); }

  bool interrupted() override { return runner::interrupted() || next_.interrupted(); }
};

class SignalRowWatch final : public RowWatch {
 public:
  explicit SignalRowWatch(RowWatch& watch) : watch_(watch) {}

  void done(std::uint64_t runs, std::size_t rows) override { watch_.done(runs, rows); }
  bool interrupted() override { return runner::interrupted() || watch_.interrupted(); }

 private:
  RowWatch& watch_;
};

/// Calls `on_overload` while a run is far too much for the machine.
class OverloadWatch final : public ForwardingObserver<> {
 public:
  OverloadWatch(engine::Observer& next, std::function<void()> on_overload)
      : ForwardingObserver(next), on_overload_(std::move(on_overload)) {}

  void progress(const engine::Progress& progress) override {
    if (progress.is_overloaded) on_overload_();
    next_.progress(progress);
  }

 private:
  std::function<void()> on_overload_;
};

metrics::Outcome run_in_its_world(const scenario::Scenario& scenario, engine::Observer& observer) {
  return noting_run_values(world_named(scenario.world).run)(scenario, observer);
}

/// The runs of `run_each`.
class Batch {
 public:
  Batch(const std::vector<scenario::Scenario>& scenarios, Run run, const RunsCallback& take,
        RunWatcher& watch)
      : scenarios_(scenarios),
        run_(std::move(run)),
        take_(take),
        watch_(watch),
        refused_(scenarios.size()),
        is_started_(scenarios.size()) {}

  void run(std::uint32_t threads, Listener& listener) {
    for (std::size_t i = 0; i < scenarios_.size(); ++i) {
      try {
        threads = jobs_for(scenarios_[i], threads, {.listener = &listener});
      } catch (...) {
        refused_[i] = std::current_exception();
      }
    }
    on_threads(std::min<std::size_t>(threads, scenarios_.size()), [this, threads] { work(threads); });
    if (thrown_) std::rethrow_exception(thrown_);
  }

 private:
  bool is_over() const { return !is_needed_ || watch_.interrupted(); }

  /// Takes the next run. If that is far ahead of the results, it may be in vain, so one that is surely needed
  /// comes first. Returns the number of runs if none is left.
  std::uint32_t start_next(std::uint32_t threads) {
    const std::lock_guard lock(mutex_);
    while (next_ < scenarios_.size() && is_started_[next_]) ++next_;
    std::uint32_t index = next_;
    if (next_ > ended_.taken() + threads)
      while (index < scenarios_.size() && (is_started_[index] || watch_.may_skip(index))) ++index;
    if (index == scenarios_.size()) index = next_;
    if (index < scenarios_.size()) is_started_[index] = true;
    return index;
  }

  void work(std::uint32_t threads) {
    try {
      while (!is_over()) {
        const std::uint32_t index = start_next(threads);
        if (index >= scenarios_.size()) return;
        ended(index, attempt(index));
      }
    } catch (...) {
      const std::lock_guard lock(mutex_);
      thrown_ = std::current_exception();
      is_needed_ = false;
    }
  }

  Runs attempt(std::uint32_t index) {
    if (refused_[index]) return {std::nullopt, refused_[index]};

    if (watch_.skips(index)) return {};
    ParallelRunObserver share([&] { return is_over() || watch_.skips(index); },
                              [&](const engine::Progress& progress) {
                                const std::lock_guard lock(mutex_);
                                if (index == ended_.taken() && !is_taking_) watch_.progress(progress);
                              });
    try {
      const Stopwatch stopwatch;
      return {run_(scenarios_[index], share), nullptr, stopwatch.passed()};
    } catch (...) {
      return {std::nullopt, std::current_exception()};
    }
  }

  /// Passes on the results that are next in order, unless another thread is doing that. The other threads run
  /// on meanwhile.
  void ended(std::uint32_t index, Runs run) {
    std::unique_lock lock(mutex_);
    ended_.add(index, std::move(run));
    if (std::exchange(is_taking_, true)) return;
    while (is_needed_) {
      std::optional<Runs> next = ended_.take();
      if (!next) break;
      const std::uint32_t taken = ended_.taken();
      lock.unlock();
      if (!take_(taken - 1, *std::move(next))) is_needed_ = false;
      watch_.done(taken);
      lock.lock();
    }
    is_taking_ = false;
  }

  const std::vector<scenario::Scenario>& scenarios_;
  Run run_;
  const RunsCallback& take_;
  RunWatcher& watch_;
  std::vector<std::exception_ptr> refused_;  // why a scenario cannot start
  std::atomic<bool> is_needed_ = true;
  std::mutex mutex_;  // of all that follows
  std::vector<bool> is_started_;
  std::uint32_t next_ = 0;  // all runs before it have started
  InOrder<Runs> ended_;
  bool is_taking_ = false;
  std::exception_ptr thrown_;  // by `take_`, or if memory runs out
};

}  // namespace

/// Adds the advice for an overloaded machine, once for all runs. Live runs never overlap.
Run LocalRunner::advising(Run run) {
  return [this, run = std::move(run)](const scenario::Scenario& scenario, engine::Observer& observer) {
    if (scenario.world != "live") return run(scenario, observer);
    OverloadWatch watch(observer, [&] {
      if (!std::exchange(has_advised_, true))
        listener_.notice(scenario.file +
                         ": the machine cannot keep up with these live nodes, so the run takes several "
                         "times as long. It goes on, but --world sim is much faster.");
    });
    return run(scenario, watch);
  };
}

/// What the guard finds may also be why the run has failed.
Run LocalRunner::guarded(Run run) {
  return
      [this, run = advising(std::move(run))](const scenario::Scenario& scenario, engine::Observer& observer) {
        guard_();
        try {
          metrics::Outcome outcome = run(scenario, observer);
          guard_();
          return outcome;
        } catch (const CannotRun&) {
          guard_();
          throw;
        }
      };
}

Runs LocalRunner::run(const Job& job, RunWatcher& watch) {
  std::uint32_t threads = 1;
  try {
    threads = jobs_for(job.scenario, job.runs > 1 || job.enough ? threads_ : 1,
                       {.runs = job.runs, .with_events = job.with_events, .listener = &listener_});
  } catch (...) {
    return {std::nullopt, std::current_exception()};
  }
  const Run world = noting_run_values(world_named(job.scenario.world).run);
  SignalWatch with_signals(watch);
  return run_all(job.scenario, job.enough ? job.max_runs : job.runs, threads,
                 guarded(job.wrap ? job.wrap(world) : world), with_signals, job.enough, job.step);
}

void LocalRunner::run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                           RunWatcher& watch) {
  SignalWatch with_signals(watch);
  Batch(scenarios, guarded(run_in_its_world), take, with_signals).run(threads_, listener_);
}

void LocalRunner::run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                           const OutcomeCallback& keep, RowWatch& watch) {
  std::uint32_t threads = threads_;
  for (const scenario::Scenario* row : rows)
    threads = jobs_for(*row, threads, {.runs = runs, .listener = &listener_});
  SignalRowWatch with_signals(watch);
  if (const std::exception_ptr thrown =
          run_rows(rows, runs, threads, guarded(run_in_its_world), keep, with_signals))
    std::rethrow_exception(thrown);
}

bool LocalRunner::interrupted() { return runner::interrupted(); }
bool LocalRunner::is_out_of_time() { return runner::interrupted() && !was_signalled(); }
double LocalRunner::share_of_time() { return runner::share_of_time(); }

}  // namespace hearsay::runner
