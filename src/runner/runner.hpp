#pragma once

// A runner turns jobs into outcomes. Every run that Hearsay judges starts here.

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

/// Runs a scenario once in the world that it names, and adds the run's values for the expectations.
metrics::Outcome run_in_its_world(const scenario::Scenario& scenario, engine::Observer& observer);

/// The runs of one scenario: with its seed, seed + 1, ….
struct Job {
  scenario::Scenario scenario;
  std::uint32_t runs = 1;
  HasEnoughRuns enough = {};   ///< if given, runs are added until they are enough
  std::uint32_t max_runs = 0;  ///< with `enough`: the greatest number of runs
  std::uint32_t step = 0;      ///< with `enough`: see run_all
  bool with_events = false;    ///< an observer will ask for events, which needs more memory

  /// Makes one run. A command replaces it to add something, such as a trace.
  Run run = run_in_its_world;
};

/// Tells a sink all that happens in a run, unless the sink is null.
class WithSink final : public RunWatcher {
 public:
  explicit WithSink(metrics::EventSink* sink) : sink_(sink) {}
  metrics::EventSink* events() override { return sink_; }

 private:
  metrics::EventSink* sink_;
};

/// Receives what came of a scenario. Returns whether the scenarios after it are still needed.
using RunsCallback = std::function<bool(std::size_t index, Runs run)>;

/// Each outcome has its run values (verdict::run_values_of). No result depends on how many runs go on at
/// once.
class Runner {
 public:
  virtual ~Runner() = default;

  /// Runs a job, and merges its runs as `run_all` does. If the job cannot start, the result has the
  /// exception.
  virtual Runs run(const Job& job, RunWatcher& watch) = 0;

  /// Runs each scenario once, several at the same time. Calls `take` in the order of the scenarios; these
  /// calls never overlap, and may start single runs. A run that throws does not stop the others. After an
  /// interruption, no further run starts, and `take` still gets those that have started. A run that the watch
  /// skips has no outcome, or an interrupted one.
  virtual void run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                        RunWatcher& watch) = 0;

  /// Runs each row `runs` times, as `run_rows` does. Throws what the first failed row threw.
  virtual void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                        const OutcomeCallback& keep, RowWatch& watch) = 0;

  /// Whether everything is to end. The runner then ends its runs, whatever their watch says.
  virtual bool interrupted() = 0;

  /// Whether only the limit on the command's time has ended the work.
  virtual bool is_out_of_time() { return false; }

  /// The share of that time that has passed. It is 0 without a limit.
  virtual double share_of_time() { return 0; }

  /// It gets the notices about runs.
  virtual Listener& listener() { return nobody(); }
};

/// The outcome of a whole run. Null if the run was interrupted, or threw CannotRun. Throws all other
/// exceptions of the run. `refusal` gets the text of a CannotRun, unless it is null.
const metrics::Outcome* outcome_unless_refused(const Runs& run, std::string* refusal = nullptr);

/// Runs a scenario `runs` times, and merges the runs. Throws what a run threw. Returns nothing if
/// interrupted.
std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, RunWatcher& watch);

/// The same for runs that are the whole work, as far as the listener knows.
std::optional<metrics::Outcome> run_merged(Runner& runner, const scenario::Scenario& scenario,
                                           std::uint32_t runs, Listener& listener = nobody());

/// Runs a scenario once, and tells `events` all that happens, unless it is null. Throws what the run threw.
/// After an interruption, the outcome is marked so, and may be empty.
metrics::Outcome run_once(Runner& runner, const scenario::Scenario& scenario,
                          metrics::EventSink* events = nullptr);

}  // namespace hearsay::runner
