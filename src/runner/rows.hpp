#pragma once

// Runs many scenarios, each with many seeds, on several threads. Each scenario is one *row* of a comparison
// or a sweep.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <vector>

#include "metrics/outcome.hpp"
#include "runner/repeat.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// Observes the runs of `run_rows`.
class RowWatch {
 public:
  virtual ~RowWatch() = default;

  /// Returns whether to stop everything. Called often, from all threads.
  virtual bool interrupted() = 0;

  /// Reports the total numbers of finished runs and rows. Calls never overlap.
  virtual void done(std::uint64_t runs, std::size_t rows) = 0;
};

/// Receives the merged outcome of all runs of a row, on any thread, at any time.
using OutcomeCallback = std::function<void(std::size_t row, metrics::Outcome outcome)>;

/// Runs every row with `repeat` consecutive seeds, starting at its own, and passes each finished row to
/// `keep`. At most `jobs` runs execute concurrently. They may belong to different rows, so that no processor
/// waits for the last run of a row. The runs of a row are merged in seed order, so the result does not depend
/// on `jobs`. `run` and `keep` must be thread-safe. `repeat` and `jobs` must be at least 1.
///
/// Rows start in order. If `watch` interrupts, or if a run or `keep` throws, everything stops early, and
/// unfinished rows are dropped. Returns the exception of the first row that threw, or null.
///
/// For each row in progress, memory holds its merged outcome, and at most `kMaxAheadPerThread` unmerged
/// outcomes per thread.
std::exception_ptr run_rows(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat,
                            std::uint32_t jobs, const Run& run, const OutcomeCallback& keep, RowWatch& watch);

}  // namespace hearsay::runner
