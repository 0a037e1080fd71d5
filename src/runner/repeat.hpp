#pragma once

// Runs one scenario with many seeds, on several threads.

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

/// Observes all runs of a scenario. With one thread, each run uses it as an ordinary observer. With several
/// threads, runs call only `interrupted` and `failed`, from their own threads, and the oldest unfinished run
/// also calls `progress`.
class RunWatcher : public engine::Observer {
 public:
  /// Reports how many runs are done. Calls never overlap.
  virtual void done(std::uint32_t /*runs*/) {}

  /// For `Runner::run_each`: whether the scenario with this index is no longer needed. If so, its run does
  /// not start, or is interrupted. Called from the threads of the runs.
  virtual bool skips(std::size_t /*index*/) { return false; }

  /// Whether `skips` may ever return true for this index. While a slow run delays the results, runs that
  /// cannot be skipped start first.
  virtual bool may_skip(std::size_t /*index*/) { return false; }
};

/// The result of all runs of a scenario.
struct Runs {
  std::optional<metrics::Outcome> outcome;  ///< The merged outcome of the runs that ended; empty if none did.
  std::exception_ptr thrown;                ///< The exception that stopped the runs, or null.
  Duration spent = 0;                       ///< The wall time of the runs; 0 if it was not measured.
};

/// Returns whether the runs merged so far are enough, so that no more are needed. Between two calls, the
/// number of runs grows by about 5%.
using HasEnoughRuns = std::function<bool(const metrics::Outcome& merged)>;

/// Runs `scenario` with `repeat` consecutive seeds, starting at its own, on at most `jobs` threads. Merges
/// the outcomes in seed order, so the result does not depend on `jobs`. `run` must be thread-safe. `repeat`
/// and `jobs` must be at least 1.
///
/// The first run, in seed order, that is interrupted or throws is the last one that counts:
///  - If it was interrupted, the result has the earlier runs and its partial outcome.
///  - If it threw, the result has the earlier runs and the exception.
///  - If `watch` interrupts between two runs, the result has the finished runs.
///
/// In all these cases, the outcome is marked as interrupted. For a user's program, an interruption keeps
/// more: all runs that have started count.
///
/// If `enough` is set, `repeat` is only the maximum. Once `enough` returns true, later runs are discarded.
/// The outcome is marked as `sequential`, so that the statistics allow for a number of runs that depended on
/// their results. If `step` is also set, no run starts only to be discarded: the first run executes alone,
/// and `enough` is called before each further batch of at least `step` runs.
///
/// Memory holds the merged outcome, and at most `kMaxAheadPerThread` unmerged outcomes per thread.
Runs run_all(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
             RunWatcher& watch, const HasEnoughRuns& enough = {}, std::uint32_t step = 0);

}  // namespace hearsay::runner
