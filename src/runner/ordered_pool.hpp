#pragma once

// The thread pool for runs. It executes them in parallel but delivers their results in order, so that no
// result depends on the number of threads.

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <limits>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"
#include "runner/repeat.hpp"

namespace hearsay::runner {

/// Limits the lookahead: at most this many runs per thread may start beyond the last consumed result. The
/// limit bounds the memory of the outcomes that wait for an earlier run.
inline constexpr std::uint32_t kMaxAheadPerThread = 4;

/// Executes one or more *series* of runs. All series have the same length; an example is the seeds of one
/// scenario. Runs start in order of series, then of index. Within a series, `consume` receives the results in
/// order and one at a time, while the other threads keep running. A subclass defines what a run is (`run`)
/// and where its result goes (`consume`).
class OrderedPool {
 public:
  /// Identifies one run.
  struct Task {
    std::size_t series;
    std::uint32_t index;
  };

  /// The number of series, the number of runs in each, and the number of threads.
  struct Shape {
    std::size_t series = 1;
    std::uint32_t length;
    std::uint32_t threads;
    bool is_lookahead_bounded = true;  ///< Whether `kMaxAheadPerThread` applies.
  };

  virtual ~OrderedPool() = default;

  /// Executes all runs, and returns when the threads have ended. If `run` or `consume` throws, the pool
  /// stops, and this function returns the exception of the lowest series. Otherwise it returns null.
  std::exception_ptr run_all();

 protected:
  explicit OrderedPool(const Shape& shape) : shape_(shape), length_(shape.length) {}

  virtual Runs run(const Task& task) = 0;
  virtual void consume(const Task& task, Runs result) = 0;

  /// Returns whether to start no further run. Called with the pool's lock held.
  virtual bool is_interrupted() = 0;

  /// Whether the run may turn out to be unnecessary. While a slow run delays the results, runs that are not
  /// speculative start first. Called with the pool's lock held.
  virtual bool is_speculative(const Task& /*task*/) { return false; }

  /// Prevents further runs from starting. The results of runs that have already started are still consumed.
  void stop();
  bool is_stopped() const { return is_stopped_; }

  /// Shortens each series to `length`. Runs with that index or a higher one are neither started nor consumed.
  void truncate(std::uint32_t length);
  std::uint32_t length() const { return length_; }

  /// Holds back the runs from `index` on, until a later call raises the limit or the series is truncated.
  void set_start_limit(std::uint32_t index);

  std::uint64_t started() const { return started_; }

  /// Calls `report` if `task` is the oldest unconsumed run of its series, and no result of that series is
  /// being consumed. So only one of several parallel runs reports its progress, and `report` never overlaps
  /// with `consume` for the same series.
  void if_oldest(const Task& task, const std::function<void()>& report);

 private:
  struct Series {
    std::uint32_t next = 0;                 // All runs with a lower index have started.
    std::set<std::uint32_t> started_early;  // The runs after `next` that have started out of order.
    std::uint32_t consumed = 0;
    std::map<std::uint32_t, Runs> results;  // Results that wait for an earlier run, by index.
    bool is_consuming = false;
  };

  void work();
  std::optional<Task> take();
  std::optional<Task> take_from(std::size_t number, Series& series);
  void deliver(const Task& task, Runs result);

  const Shape shape_;
  std::atomic<std::uint32_t> length_;
  std::atomic<std::uint64_t> started_ = 0;
  std::atomic<bool> is_stopped_ = false;

  std::mutex mutex_;  // Guards the members below, and writes to the atomics above.
  std::condition_variable changed_;
  std::uint32_t start_limit_ = std::numeric_limits<std::uint32_t>::max();
  std::size_t opened_ = 0;              // The number of series that have begun.
  std::map<std::size_t, Series> open_;  // The series that have begun but are not fully consumed.
  std::map<std::size_t, std::exception_ptr> thrown_;
};

/// Merges the outcome `next` into `merged`, which holds the earlier runs, or is empty before the first one.
inline void merge_next(std::optional<metrics::Outcome>& merged, metrics::Outcome&& next) {
  if (merged)
    metrics::merge(*merged, std::move(next));
  else
    merged = std::move(next);
}

/// The observer of a run that executes in parallel with others. It passes only progress, failures and the
/// check for an interruption to its callbacks, and ignores all other calls.
class ParallelRunObserver final : public engine::Observer {
 public:
  explicit ParallelRunObserver(std::function<bool()> interrupted,
                               std::function<void(const engine::Progress&)> progress = {},
                               std::function<void(const std::string&)> failed = {})
      : interrupted_(std::move(interrupted)), progress_(std::move(progress)), failed_(std::move(failed)) {}
  void progress(const engine::Progress& progress) override {
    if (progress_) progress_(progress);
  }
  void failed(const std::string& finding) override {
    if (failed_) failed_(finding);
  }
  bool interrupted() override { return interrupted_(); }

 private:
  std::function<bool()> interrupted_;
  std::function<void(const engine::Progress&)> progress_;
  std::function<void(const std::string&)> failed_;
};

}  // namespace hearsay::runner
