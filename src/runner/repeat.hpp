#pragma once

// The runs of one scenario under many seeds, on several threads.

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// Runs a scenario once, from start to end.
using Run = std::function<metrics::Outcome(const scenario::Scenario& scenario, engine::Observer& observer)>;

/// Watches over all runs of a scenario. With one job, each run reports to it as to any observer. With several
/// jobs, runs only call `interrupted` and `failed`, from their threads, and the oldest run also reports its
/// progress.
class RunWatcher : public engine::Observer {
 public:
  /// Reports how many runs are done. Calls never overlap.
  virtual void done(std::uint32_t /*runs*/) {}

  /// For `Runner::run_each`: whether the scenario with this index is no longer needed. Its run then does not
  /// start, or is interrupted. Runs call this from their threads.
  virtual bool skips(std::size_t /*index*/) { return false; }

  /// Whether `skips` may ever say so. While a slow run holds up the results, the other runs start first.
  virtual bool may_skip(std::size_t /*index*/) { return false; }
};

/// What came of all runs of a scenario.
struct Runs {
  std::optional<metrics::Outcome> outcome;  ///< the merged outcome of the runs that ended; nothing: none did
  std::exception_ptr thrown;                ///< the exception that stopped the runs, if any
  Duration spent = 0;                       ///< Their wall time. It is 0 if nobody has measured it.
};

/// Returns whether the runs so far are enough. From call to call, their number grows by about a twentieth.
using HasEnoughRuns = std::function<bool(const metrics::Outcome& merged)>;

/// Runs `scenario` under `repeat` seeds: seed, seed + 1, …, at most `jobs` at once. Merges the runs in the
/// order of their seeds. `run` must be safe to call from several threads at once. `repeat` and `jobs` must be
/// at least 1.
///
/// The result does not depend on `jobs`. The first run, in the order of seeds, that is interrupted or throws
/// is the last one that counts. If it was interrupted, the result has the runs before it and its own part. If
/// it threw, the result has the runs before it and the exception. If `watch` interrupts between two runs, the
/// result has the runs that are done. In all these cases, the outcome is marked as interrupted.
/// Programs are an exception: after an interruption, all their runs that have begun count.
///
/// With `enough`, `repeat` is the greatest number of runs. Runs after those that were enough do not count,
/// and the outcome is marked as sequential. With a `step`, no run starts in vain: the first run goes alone,
/// and `enough` is asked before each further batch of at least so many runs.
///
/// Memory holds the merged outcome, and the outcomes of at most kMaxAheadAThread runs for each thread.
Runs run_all(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
             RunWatcher& watch, const HasEnoughRuns& enough = {}, std::uint32_t step = 0);

}  // namespace hearsay::runner
