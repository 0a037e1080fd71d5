#pragma once

#include "metrics/effort.hpp"
#include "runner/runner.hpp"

namespace hearsay::runner {

/// A `Runner` that forwards jobs to another runner, and adds the work of each delivered result to a
/// `metrics::SearchEffort`.
class CountingRunner final : public Runner {
 public:
  /// `next` and `effort` must outlive this object.
  CountingRunner(Runner& next, metrics::SearchEffort& effort) : next_(next), effort_(effort) {}

  /// Returns the wrapped runner, for a caller that may discard some results. That caller passes the results
  /// that it keeps to `count`.
  Runner& uncounted() { return next_; }

  void count(const Runs& runs) {
    if (runs.outcome && runs.outcome->programs) effort_ += runs.outcome->programs->effort;
  }

  Runs run(const Job& job, RunWatcher& watch) override {
    Runs runs = next_.run(job, watch);
    count(runs);
    return runs;
  }

  void run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                RunWatcher& watch) override {
    const auto count_and_take = [&](std::size_t index, Runs runs) {
      count(runs);
      return take(index, std::move(runs));
    };
    next_.run_each(scenarios, count_and_take, watch);
  }

  /// Forwards the call. The work of these runs is not counted.
  void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                const OutcomeCallback& keep, RowWatch& watch) override {
    next_.run_grid(rows, runs, keep, watch);
  }

  bool interrupted() override { return next_.interrupted(); }
  bool is_out_of_time() override { return next_.is_out_of_time(); }
  double share_of_time() override { return next_.share_of_time(); }

 private:
  Runner& next_;
  metrics::SearchEffort& effort_;
};

}  // namespace hearsay::runner
