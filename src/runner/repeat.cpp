#include "runner/repeat.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <utility>

#include "runner/at_once.hpp"
#include "runner/runs_at_once.hpp"

namespace hearsay::runner {
namespace {

class Repeater {
 public:
  Repeater(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
           RunWatcher& watch, const HasEnoughRuns& enough, std::uint32_t step)
      : scenario_(scenario),
        jobs_(std::min(jobs, repeat)),
        run_(run),
        watch_(watch),
        enough_(enough),
        step_(step),
        wanted_(repeat),
        limit_(repeat) {}

  Runs all() {
    on_threads(jobs_, [this] { work(); });
    if (merged_) merged_->interrupted |= merged_->runs < wanted_;
    return {std::move(merged_), thrown_};
  }

 private:
  void work() {
    try {
      while (const auto index = take()) ended(*index, attempt(*index));
    } catch (...) {
      const std::lock_guard lock(mutex_);
      thrown_ = std::current_exception();
      merged_.reset();
      limit_ = 0;
      progressed_.notify_all();
    }
  }

  std::optional<std::uint32_t> take() {
    std::unique_lock lock(mutex_);
    const std::uint32_t max_ahead = kMaxAheadAThread * jobs_;
    progressed_.wait(lock, [&] {
      return next_ >= limit_ || (next_ < ended_.taken() + max_ahead && (step_ == 0 || next_ < next_look_));
    });
    if (next_ > 0 && watch_.interrupted()) lower_limit(next_);
    if (next_ >= limit_) return std::nullopt;
    return next_++;
  }

  Runs attempt(std::uint32_t index) {
    scenario::Scenario scenario = scenario_;
    scenario::set_seed(scenario, scenario.seed + index);
    // A run that no longer counts is cut short.
    ParallelRunObserver share([this, index] { return index >= limit_ || watch_.interrupted(); },
                              [this, index](const engine::Progress& progress) {
                                const std::lock_guard lock(mutex_);
                                if (index == ended_.taken()) watch_.progress(progress);
                              },
                              [this](const std::string& finding) {
                                const std::lock_guard lock(mutex_);
                                watch_.failed(finding);
                              });
    engine::Observer& observer = jobs_ == 1 ? static_cast<engine::Observer&>(watch_) : share;
    try {
      return {run_(scenario, observer), nullptr};
    } catch (...) {
      return {std::nullopt, std::current_exception()};
    }
  }

  void ended(std::uint32_t index, Runs end) {
    const std::lock_guard lock(mutex_);
    if (!end.outcome) lower_limit(index + 1);
    // All runs of programs that have begun count, since a later one may have seen a crash.
    if (end.outcome && end.outcome->interrupted) lower_limit(end.outcome->programs ? next_ : index + 1);
    ended_.add(index, std::move(end));
    while (ended_.taken() < limit_ && settle_next()) look(ended_.taken());
    watch_.done(ended_.taken());
    progressed_.notify_all();
  }

  /// Merges the next run. Returns false if it has not ended yet.
  bool settle_next() {
    std::optional<Runs> next = ended_.take();
    if (!next) return false;
    if (next->outcome)
      merge_next(merged_, *std::move(next->outcome));
    else
      thrown_ = next->thrown;
    return true;
  }

  void look(std::uint32_t runs) {
    if (!enough_ || !merged_ || runs < next_look_) return;
    next_look_ = runs + std::max<std::uint32_t>({1, step_, runs / 20});
    merged_->sequential = true;
    if (merged_->interrupted || !enough_(*merged_)) return;
    wanted_ = runs;
    lower_limit(runs);
  }

  void lower_limit(std::uint32_t limit) { limit_ = std::min<std::uint32_t>(limit_, limit); }

  const scenario::Scenario& scenario_;
  const std::uint32_t jobs_;
  const Run& run_;
  RunWatcher& watch_;
  const HasEnoughRuns& enough_;
  const std::uint32_t step_;

  std::mutex mutex_;  // of all that follows
  std::condition_variable progressed_;
  std::uint32_t next_ = 0;            // the run to start next
  std::uint32_t wanted_;              // all runs, or as many as were enough
  std::uint32_t next_look_ = 1;       // after how many runs to ask `enough_` again
  std::atomic<std::uint32_t> limit_;  // how many of the first runs count; read without the lock
  InOrder<Runs> ended_;
  std::optional<metrics::Outcome> merged_;
  std::exception_ptr thrown_;
};

}  // namespace

Runs run_all(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
             RunWatcher& watch, const HasEnoughRuns& enough, std::uint32_t step) {
  return Repeater(scenario, repeat, jobs, run, watch, enough, enough ? step : 0).all();
}

}  // namespace hearsay::runner
