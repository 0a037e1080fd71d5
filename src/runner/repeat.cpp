#include "runner/repeat.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "runner/ordered_pool.hpp"

namespace hearsay::runner {
namespace {

/// The thread pool of `run_all`. It makes one run for each seed, and merges the outcomes in seed order.
class Repeater final : public OrderedPool {
 public:
  Repeater(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
           RunWatcher& watch, const HasEnoughRuns& enough, std::uint32_t step)
      : OrderedPool({.length = repeat, .threads = std::min(jobs, repeat)}),
        scenario_(scenario),
        is_parallel_(std::min(jobs, repeat) > 1),
        run_(run),
        watch_(watch),
        enough_(enough),
        step_(step),
        wanted_(repeat) {
    if (step > 0) set_start_limit(1);
  }

  Runs merged() {
    if (const std::exception_ptr thrown = run_all()) return {std::nullopt, thrown};
    if (merged_) merged_->interrupted |= merged_->runs < wanted_;
    return {std::move(merged_), thrown_};
  }

 private:
  /// The first run always starts, even after an interruption, so that there is an outcome.
  bool is_interrupted() override { return started() > 0 && watch_.interrupted(); }

  Runs run(const Task& task) override {
    scenario::Scenario scenario = scenario_;
    scenario::set_seed(scenario, scenario.seed + task.index);
    ParallelRunObserver shared([&] { return task.index >= length() || is_stopped() || watch_.interrupted(); },
                               [&](const engine::Progress& progress) {
                                 if_oldest(task, [&] {
                                   const std::scoped_lock lock(watch_mutex_);
                                   watch_.progress(progress);
                                 });
                               },
                               [this](const std::string& finding) {
                                 const std::scoped_lock lock(watch_mutex_);
                                 watch_.failed(finding);
                               });
    try {
      metrics::Outcome outcome =
          run_(scenario, is_parallel_ ? shared : static_cast<engine::Observer&>(watch_));
      // For a user's program, keep all runs that have started, since a later one may have seen a crash.
      if (outcome.interrupted)
        truncate(outcome.programs ? static_cast<std::uint32_t>(started()) : task.index + 1);
      return {std::move(outcome), nullptr};
    } catch (...) {
      truncate(task.index + 1);
      return {std::nullopt, std::current_exception()};
    }
  }

  void consume(const Task& task, Runs result) override {
    if (result.outcome)
      merge_next(merged_, *std::move(result.outcome));
    else
      thrown_ = result.thrown;
    const std::uint32_t runs = task.index + 1;
    const bool is_due = enough_ && merged_ && runs >= next_test_;
    std::unique_lock lock(watch_mutex_);
    const bool is_enough = is_due && has_enough(runs);
    watch_.done(runs);
    lock.unlock();
    if (is_enough)
      truncate(wanted_ = runs);
    else if (is_due && step_ > 0)
      set_start_limit(next_test_);
  }

  bool has_enough(std::uint32_t runs) {
    next_test_ = runs + std::max<std::uint32_t>({1, step_, runs / 20});
    merged_->sequential = true;
    return !merged_->interrupted && enough_(*merged_);
  }

  const scenario::Scenario& scenario_;
  const bool is_parallel_;
  const Run& run_;
  RunWatcher& watch_;
  std::mutex watch_mutex_;
  const HasEnoughRuns& enough_;
  const std::uint32_t step_;

  std::uint32_t wanted_;         // The requested number of runs, lowered once `enough_` returns true.
  std::uint32_t next_test_ = 1;  // The number of runs after which `enough_` is called again.
  std::optional<metrics::Outcome> merged_;
  std::exception_ptr thrown_;
};

}  // namespace

Runs run_all(const scenario::Scenario& scenario, std::uint32_t repeat, std::uint32_t jobs, const Run& run,
             RunWatcher& watch, const HasEnoughRuns& enough, std::uint32_t step) {
  return Repeater(scenario, repeat, jobs, run, watch, enough, enough ? step : 0).merged();
}

}  // namespace hearsay::runner
