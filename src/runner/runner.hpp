#pragma once

// The `Runner` interface, through which commands execute scenarios. See README.md for an overview.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "metrics/outcome.hpp"
#include "runner/progress.hpp"
#include "runner/repeat.hpp"
#include "runner/rows.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// Runs a scenario once in the world that it names, and fills in `run_values`, the per-run values that its
/// expectations need.
metrics::Outcome run_in_its_world(const scenario::Scenario& scenario, engine::Observer& observer);

/// A request to run one scenario with consecutive seeds, starting at its own.
struct Job {
  scenario::Scenario scenario;
  std::uint32_t runs = 1;
  HasEnoughRuns enough = {};   ///< If set, runs are added until this returns true.
  std::uint32_t max_runs = 0;  ///< With `enough`: the maximum number of runs.
  std::uint32_t step = 0;      ///< With `enough`: the minimum batch size. See `run_all`.
  bool with_events = false;    ///< Whether an observer will request events, which needs more memory.

  /// Executes one run. A command can replace this function to add something, such as a trace.
  Run run = run_in_its_world;
};

/// A watcher that sends all events of a run to `sink`. With a null sink, it requests no events.
class WithSink final : public RunWatcher {
 public:
  explicit WithSink(metrics::EventSink* sink) : sink_(sink) {}
  metrics::EventSink* events() override { return sink_; }

 private:
  metrics::EventSink* sink_;
};

/// Receives the result of the scenario with this index. Returns whether the later scenarios are still needed.
using RunsCallback = std::function<bool(std::size_t index, Runs run)>;

/// Executes scenarios, and returns their outcomes with `run_values` filled in (see `verdict::run_values_of`).
/// No result depends on the number of concurrent runs.
class Runner {
 public:
  virtual ~Runner() = default;

  /// Runs a job, and merges its runs as `run_all` does. If the job cannot start, the result has the
  /// exception.
  virtual Runs run(const Job& job, RunWatcher& watch) = 0;

  /// Runs each scenario once, several of them concurrently. Calls `take` in the order of the scenarios; these
  /// calls never overlap, and may themselves start single runs. A run that throws does not stop the others.
  /// After an interruption, no further run starts, and `take` still receives those that have started. A run
  /// that `watch` skips has no outcome, or an interrupted one.
  virtual void run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                        RunWatcher& watch) = 0;

  /// Runs each row `runs` times, as `run_rows` does. Rethrows the exception of the first row that threw.
  virtual void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                        const OutcomeCallback& keep, RowWatch& watch) = 0;

  /// Whether all work must stop. The runner then interrupts its runs, regardless of their watcher.
  virtual bool interrupted() = 0;

  /// Whether the work was stopped by the command's time limit, and not by a signal.
  virtual bool is_out_of_time() { return false; }

  /// Returns the fraction of the command's time limit that has elapsed, or 0 if there is no limit.
  virtual double share_of_time() { return 0; }

  /// Returns the listener that receives notices about runs.
  virtual Listener& listener() { return nobody(); }

  /// Returns the most runs that can be in progress concurrently.
  virtual std::uint32_t workers() { return 1; }
};

/// A base class for runners that change some calls, and pass the others on.
class ForwardingRunner : public Runner {
 public:
  explicit ForwardingRunner(Runner& next) : next_(next) {}

  Runs run(const Job& job, RunWatcher& watch) override { return next_.run(job, watch); }
  void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                const OutcomeCallback& keep, RowWatch& watch) override {
    next_.run_grid(rows, runs, keep, watch);
  }
  bool interrupted() override { return next_.interrupted(); }
  bool is_out_of_time() override { return next_.is_out_of_time(); }
  double share_of_time() override { return next_.share_of_time(); }
  Listener& listener() override { return next_.listener(); }
  std::uint32_t workers() override { return next_.workers(); }

 protected:
  Runner& next_;
};

/// Returns the outcome of a completed run, or null if the run was interrupted or threw `CannotRun`. Rethrows
/// any other exception of the run. If `refusal` is not null, it receives the message of the `CannotRun`.
const metrics::Outcome* outcome_unless_refused(const Runs& run, std::string* refusal = nullptr);

/// Runs a scenario `runs` times, and returns the merged outcome, or nothing if interrupted. Rethrows the
/// exception of a run.
std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, RunWatcher& watch);

/// Like the overload above, but reports the runs to `listener` as the whole work of the command.
std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, Listener& listener = nobody());

/// Runs a scenario once, and sends its events to `events` unless that is null. Rethrows the exception of the
/// run. After an interruption, the outcome is marked as interrupted, and may be empty.
metrics::Outcome run_once(Runner& runner, const scenario::Scenario& scenario,
                          metrics::EventSink* events = nullptr);

}  // namespace hearsay::runner
