#pragma once

// The runs of many scenarios, each under many seeds, on several threads.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <vector>

#include "metrics/outcome.hpp"
#include "runner/repeat.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// Watches over the runs of many rows.
class RowWatch {
 public:
  virtual ~RowWatch() = default;

  /// Returns whether to stop everything. Called often, from all threads.
  virtual bool interrupted() = 0;

  /// So many runs and rows are done. Calls never overlap.
  virtual void done(std::uint64_t runs, std::size_t rows) = 0;
};

/// Receives the merged outcome of all runs of a row, on any thread, at any time.
using OutcomeCallback = std::function<void(std::size_t row, metrics::Outcome outcome)>;

/// Runs every row under `repeat` seeds: seed, seed + 1, …. At most `jobs` runs go on at once. They may
/// belong to different rows, so that no processor waits for the last run of a row. The runs of a row are
/// merged in the order of their seeds, so the result does not depend on `jobs`. `run` and `keep` must be safe
/// to call from several threads at once. `repeat` and `jobs` must be at least 1.
///
/// Rows start in their order. If `watch` interrupts, or if a run or `keep` throws, everything stops early,
/// and rows that are not finished are dropped. Returns the exception of the first row that threw, or null.
///
/// For each row at work, memory holds its merged outcome, and the outcomes of at most kMaxAheadAThread runs
/// for each thread.
std::exception_ptr run_rows(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat,
                            std::uint32_t jobs, const Run& run, const OutcomeCallback& keep, RowWatch& watch);

}  // namespace hearsay::runner
