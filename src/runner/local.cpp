#include "runner/local.hpp"

#include <exception>
#include <utility>

#include "runner/interrupt.hpp"
#include "runner/listening.hpp"
#include "runner/ordered_pool.hpp"
#include "runner/worlds.hpp"

namespace hearsay::runner {
namespace {

/// Forwards all calls to a `RunWatcher`, and also interrupts the runs when `runner::interrupted` is true.
class SignalWatch final : public ForwardingObserver<RunWatcher> {
 public:
  using ForwardingObserver::ForwardingObserver;

  void done(std::uint32_t runs) override { next_.done(runs); }
  bool skips(std::size_t index) override { return next_.skips(index); }
  bool may_skip(std::size_t index) override { return next_.may_skip(index); }

  bool interrupted() override { return runner::interrupted() || next_.interrupted(); }
};

/// The equivalent of `SignalWatch` for a `RowWatch`.
class SignalRowWatch final : public RowWatch {
 public:
  explicit SignalRowWatch(RowWatch& watch) : watch_(watch) {}

  void done(std::uint64_t runs, std::size_t rows) override { watch_.done(runs, rows); }
  bool interrupted() override { return runner::interrupted() || watch_.interrupted(); }

 private:
  RowWatch& watch_;
};

/// Calls `on_overload` for each progress report which says that the machine cannot keep up with the run.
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

/// The thread pool of `run_each`. It runs each scenario once, and delivers the results in the order of the
/// scenarios.
class Batch final : public OrderedPool {
 public:
  /// `refused[i]` is the exception that prevents scenario `i` from starting, or null if it can start.
  Batch(const std::vector<scenario::Scenario>& scenarios, std::vector<std::exception_ptr> refused,
        std::uint32_t threads, Run run, const RunsCallback& take, RunWatcher& watch)
      : OrderedPool({.length = static_cast<std::uint32_t>(scenarios.size()),
                     .threads = threads,
                     .is_lookahead_bounded = false}),
        scenarios_(scenarios),
        refused_(std::move(refused)),
        run_(std::move(run)),
        take_(take),
        watch_(watch) {}

 private:
  bool is_interrupted() override { return watch_.interrupted(); }
  bool is_speculative(const Task& task) override { return watch_.may_skip(task.index); }

  Runs run(const Task& task) override {
    if (refused_[task.index]) return {std::nullopt, refused_[task.index]};
    if (watch_.skips(task.index)) return {};
    ParallelRunObserver observer(
        [&] { return length() == 0 || is_stopped() || watch_.interrupted() || watch_.skips(task.index); },
        [&](const engine::Progress& progress) { if_oldest(task, [&] { watch_.progress(progress); }); });
    try {
      const Stopwatch stopwatch;
      return {run_(scenarios_[task.index], observer), nullptr, stopwatch.passed()};
    } catch (...) {
      return {std::nullopt, std::current_exception()};
    }
  }

  void consume(const Task& task, Runs result) override {
    if (!take_(task.index, std::move(result))) truncate(0);
    watch_.done(task.index + 1);
  }

  const std::vector<scenario::Scenario>& scenarios_;
  std::vector<std::exception_ptr> refused_;
  Run run_;
  const RunsCallback& take_;
  RunWatcher& watch_;
};

}  // namespace

/// Wraps `run` in calls of `guard_`. The guard is also called after `CannotRun`, since its own exception may
/// be the better explanation. The first live run that overloads the machine causes a notice.
/// `has_warned_of_overload_` needs no lock, because live runs never overlap.
Run LocalRunner::guarded(Run run) {
  return [this, run = std::move(run)](const scenario::Scenario& scenario, engine::Observer& observer) {
    OverloadWatch advising(observer, [&] {
      if (!std::exchange(has_warned_of_overload_, true))
        listener_.notice(scenario.file +
                         ": the machine cannot keep up with these live nodes, so the run takes several "
                         "times as long. It goes on, but --world sim is much faster.");
    });
    guard_();
    try {
      metrics::Outcome outcome = run(scenario, scenario.world == "live" ? advising : observer);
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
  SignalWatch with_signals(watch);
  return run_all(job.scenario, job.enough ? job.max_runs : job.runs, threads, guarded(job.run), with_signals,
                 job.enough, job.step);
}

void LocalRunner::run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                           RunWatcher& watch) {
  SignalWatch with_signals(watch);
  std::uint32_t threads = threads_;
  std::vector<std::exception_ptr> refused(scenarios.size());
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    try {
      threads = jobs_for(scenarios[i], threads, {.listener = &listener_});
    } catch (...) {
      refused[i] = std::current_exception();
    }
  }
  if (const std::exception_ptr thrown =
          Batch(scenarios, std::move(refused), threads, guarded(run_in_its_world), take, with_signals)
              .run_all())
    std::rethrow_exception(thrown);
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
