#pragma once

// The thread pool for runs. It runs them in parallel, and delivers their results in order, so that no result
// depends on the number of threads.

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

/// How far runs may get ahead of the oldest unfinished one, for each thread. Their outcomes wait in memory.
inline constexpr std::uint32_t kMaxAheadAThread = 4;

/// The work consists of one or more *series* of equal length, such as the seeds of a scenario. Runs start in
/// the order of the series and of their indices. Within a series, `consume` gets the results in order and one
/// at a time, while the other threads keep running. A subclass says what a run is and where its result goes.
class OrderedPool {
 public:
  struct Task {
    std::size_t series;
    std::uint32_t index;
  };

  struct Shape {
    std::size_t series = 1;
    std::uint32_t length;
    std::uint32_t threads;
    bool is_lookahead_bounded = true;  ///< by `kMaxAheadAThread`
  };

  virtual ~OrderedPool() = default;

  /// Does all the work, and returns when the threads have ended. If `run` or `consume` throws, the pool
  /// stops, and this returns the exception of the lowest series. Otherwise it returns null.
  std::exception_ptr run_all();

 protected:
  explicit OrderedPool(const Shape& shape) : shape_(shape), length_(shape.length) {}

  virtual Runs run(const Task& task) = 0;
  virtual void consume(const Task& task, Runs result) = 0;

  /// If true, no further run starts. The pool's lock is held during this call and the next.
  virtual bool is_interrupted() = 0;

  /// Whether a run may turn out to be unnecessary. While a slow run delays the results, the others start
  /// first.
  virtual bool is_speculative(const Task& /*task*/) { return false; }

  /// Starts no further run. The results of those that have started are still consumed.
  void stop();
  bool is_stopped() const { return is_stopped_; }

  /// Shortens each series. The runs from this index on neither start nor are consumed.
  void truncate(std::uint32_t length);
  std::uint32_t length() const { return length_; }

  /// Delays the runs from this index on, until it is raised or the series is truncated.
  void set_start_limit(std::uint32_t index);

  std::uint64_t started() const { return started_; }

  /// Calls `report` if the task is the oldest one of its series, and no result is being consumed there. So
  /// its calls never overlap with those of `consume` for that series.
  void if_oldest(const Task& task, const std::function<void()>& report);

 private:
  struct Series {
    std::uint32_t next = 0;                 // All runs before this one have started.
    std::set<std::uint32_t> started_early;  // These come after `next`, and have started too.
    std::uint32_t consumed = 0;
    std::map<std::uint32_t, Runs> results;  // These wait for an earlier run.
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

  std::mutex mutex_;  // Guards the members below, and changes of those above.
  std::condition_variable changed_;
  std::uint32_t start_limit_ = std::numeric_limits<std::uint32_t>::max();
  std::size_t opened_ = 0;              // the number of series that have begun
  std::map<std::size_t, Series> open_;  // those that are not yet consumed to their end
  std::map<std::size_t, std::exception_ptr> thrown_;
};

/// Merges the outcome of the next run into `merged`, the outcome of the runs before it, if there are any.
inline void merge_next(std::optional<metrics::Outcome>& merged, metrics::Outcome&& next) {
  if (merged)
    metrics::merge(*merged, std::move(next));
  else
    merged = std::move(next);
}

/// The observer of one of several runs at once. It only says whether the run is to end, and hears its
/// progress and its failure.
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
