#include "runner/rows.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "runner/at_once.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::runner {
namespace {

/// One run of one row.
struct Task {
  std::size_t row;
  std::uint32_t run;
};

/// A row that has begun and not ended.
struct OpenRow {
  std::uint32_t next = 0;  // the run to start next
  InOrder<metrics::Outcome> ended = {};
  std::optional<metrics::Outcome> merged = {};
};

class RowRunner {
 public:
  RowRunner(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat, std::uint32_t jobs,
            const Run& run, const OutcomeCallback& keep, RowWatch& watch)
      : rows_(rows),
        repeat_(repeat),
        runs_(rows.size() * std::uint64_t{repeat}),
        jobs_(jobs),
        run_(run),
        keep_(keep),
        watch_(watch) {}

  std::exception_ptr all() {
    on_threads(std::min<std::uint64_t>(jobs_, runs_), [this] { work(); });
    return thrown_;
  }

 private:
  void work() {
    std::size_t row = 0;
    try {
      while (const auto task = take()) {
        row = task->row;
        attempt(*task);
      }
    } catch (...) {
      stop(row, std::current_exception());
    }
  }

  /// Waits for a run that may start; nothing: there are no more.
  std::optional<Task> take() {
    std::unique_lock lock(mutex_);
    while (runs_begun_ < runs_ && !stopped_ && !watch_.interrupted()) {
      if (const auto task = next()) {
        ++runs_begun_;
        return task;
      }
      progressed_.wait(lock);
    }
    return {};
  }

  /// The first run that may start now.
  std::optional<Task> next() {
    const std::uint32_t max_ahead = kMaxAheadAThread * jobs_;
    for (auto& [row, open] : open_)
      if (open.next < repeat_ && open.next < open.ended.taken() + max_ahead) return Task{row, open.next++};
    if (begun_ == rows_.size()) return {};
    open_[begun_].next = 1;
    return Task{begun_++, 0};
  }

  void attempt(const Task& task) {
    scenario::Scenario scenario = *rows_[task.row];
    scenario::set_seed(scenario, scenario.seed + task.run);
    ParallelRunObserver share([this] { return stopped_ || watch_.interrupted(); });
    metrics::Outcome outcome = run_(scenario, share);
    if (outcome.interrupted) return stop(task.row, nullptr);
    auto whole = ended(task, std::move(outcome));
    const bool was_last = whole.has_value();
    if (whole) keep_(task.row, *std::move(whole));
    const std::lock_guard lock(mutex_);
    rows_done_ += was_last ? 1 : 0;
    watch_.done(++runs_done_, rows_done_);
  }

  /// Adds the outcome of a run. Returns the merged outcome of its row if this was the last run.
  std::optional<metrics::Outcome> ended(const Task& task, metrics::Outcome&& outcome) {
    const std::lock_guard lock(mutex_);
    OpenRow& open = open_.at(task.row);
    open.ended.add(task.run, std::move(outcome));
    while (auto next = open.ended.take()) merge_next(open.merged, *std::move(next));
    progressed_.notify_all();
    if (open.ended.taken() < repeat_) return {};
    std::optional<metrics::Outcome> whole = std::move(open.merged);
    open_.erase(task.row);
    return whole;
  }

  void stop(std::size_t row, const std::exception_ptr& thrown) {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    progressed_.notify_all();
    if (thrown && (!thrown_ || row < thrown_by_)) {
      thrown_ = thrown;
      thrown_by_ = row;
    }
  }

  const std::vector<const scenario::Scenario*>& rows_;
  const std::uint32_t repeat_;
  const std::uint64_t runs_;  // of all rows
  const std::uint32_t jobs_;
  const Run& run_;
  const OutcomeCallback& keep_;
  RowWatch& watch_;

  std::atomic<bool> stopped_ = false;
  std::mutex mutex_;  // of all that follows
  std::condition_variable progressed_;
  std::size_t begun_ = 0;
  std::uint64_t runs_begun_ = 0;
  std::map<std::size_t, OpenRow> open_;
  std::uint64_t runs_done_ = 0;
  std::size_t rows_done_ = 0;
  std::exception_ptr thrown_;
  std::size_t thrown_by_ = 0;
};

}  // namespace

std::exception_ptr run_rows(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat,
                            std::uint32_t jobs, const Run& run, const OutcomeCallback& keep,
                            RowWatch& watch) {
  return RowRunner(rows, repeat, jobs, run, keep, watch).all();
}

}  // namespace hearsay::runner
