#include "runner/rows.hpp"

#include <memory>
#include <mutex>
#include <utility>

#include "runner/ordered_pool.hpp"

namespace hearsay::runner {
namespace {

/// The thread pool of `run_rows`. `Task::series` is the index of a row, and `Task::index` is added to that
/// row's seed.
class RowRunner final : public OrderedPool {
 public:
  RowRunner(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat, std::uint32_t jobs,
            const Run& run, const OutcomeCallback& keep, RowWatch& watch)
      : OrderedPool({.series = rows.size(), .length = repeat, .threads = jobs}),
        rows_(rows),
        run_(run),
        keep_(keep),
        watch_(watch),
        merged_(rows.size()) {}

 private:
  bool is_interrupted() override { return watch_.interrupted(); }

  Runs run(const Task& task) override {
    scenario::Scenario scenario = *rows_[task.series];
    scenario::set_seed(scenario, scenario.seed + task.index);
    ParallelRunObserver observer([this] { return is_stopped() || watch_.interrupted(); });
    metrics::Outcome outcome = run_(scenario, observer);
    if (outcome.interrupted) stop();
    return {std::move(outcome), nullptr};
  }

  void consume(const Task& task, Runs result) override {
    std::unique_ptr<metrics::Outcome>& merged = merged_[task.series];
    if (merged)
      metrics::merge(*merged, std::move(result.outcome).value());
    else
      merged = std::make_unique<metrics::Outcome>(std::move(result.outcome).value());
    if (merged->interrupted) return;
    const bool is_last = task.index + 1 == length();
    if (is_last) keep_(task.series, std::move(*std::exchange(merged, {})));
    const std::scoped_lock lock(watch_mutex_);
    rows_done_ += is_last ? 1 : 0;
    watch_.done(++runs_done_, rows_done_);
  }

  const std::vector<const scenario::Scenario*>& rows_;
  const Run& run_;
  const OutcomeCallback& keep_;
  RowWatch& watch_;
  // The merged outcome of each row; null before its first run and after its last.
  std::vector<std::unique_ptr<metrics::Outcome>> merged_;

  std::mutex watch_mutex_;  // Serializes the calls of `watch_.done`, and guards the two counters below.
  std::uint64_t runs_done_ = 0;
  std::size_t rows_done_ = 0;
};

}  // namespace

std::exception_ptr run_rows(const std::vector<const scenario::Scenario*>& rows, std::uint32_t repeat,
                            std::uint32_t jobs, const Run& run, const OutcomeCallback& keep,
                            RowWatch& watch) {
  return RowRunner(rows, repeat, jobs, run, keep, watch).run_all();
}

}  // namespace hearsay::runner
