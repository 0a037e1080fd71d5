#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "runner/parallel_for.hpp"
#include "runner/runner.hpp"

namespace hearsay::runner {

/// Runs jobs on the threads of this machine, with as many concurrent runs as fit in memory. It stops them
/// after a signal or at the command's time limit: see interrupt.hpp.
class LocalRunner final : public Runner {
 public:
  /// `threads` is the maximum number of concurrent runs. `listener` receives notices and the progress of
  /// memory measurements, and must outlive the runner. `guard` is called before and after each run, and can
  /// reject the run by throwing.
  explicit LocalRunner(
      std::uint32_t threads = processors(), Listener& listener = nobody(),
      std::function<void()> guard = [] {})
      : threads_(threads), listener_(listener), guard_(std::move(guard)) {}

  Runs run(const Job& job, RunWatcher& watch) override;
  void run_each(const std::vector<scenario::Scenario>& scenarios, const RunsCallback& take,
                RunWatcher& watch) override;
  void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                const OutcomeCallback& keep, RowWatch& watch) override;
  bool interrupted() override;
  bool is_out_of_time() override;
  double share_of_time() override;
  Listener& listener() override { return listener_; }
  std::uint32_t workers() override { return threads_; }

 private:
  Run guarded(Run run);

  std::uint32_t threads_;
  Listener& listener_;
  std::function<void()> guard_;
  /// Whether the notice about an overloaded machine has been given.
  bool has_warned_of_overload_ = false;
};

}  // namespace hearsay::runner
