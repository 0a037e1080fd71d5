#pragma once

// Makes the runs of an older build, and keeps them in Hearsay's cache.
//
// Each scenario has one store there, with a row for each seed. The name of that file is a hash of the
// scenario, its commands, the variables of its nodes, and Hearsay's own program. The store lists all that the
// nodes have found of the machine, and counts only while that is unchanged. So the newer build never adds to
// the runs of another one. No error of the cache ends a command.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "runner/runner.hpp"

namespace hearsay::cli {

class OlderRunner final : public runner::Runner {
 public:
  explicit OlderRunner(runner::Runner& next) : next_(next) {}

  /// Only this function uses the cache. Its first `take` may come only when all runs have ended.
  void run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                runner::RunWatcher& watch) override;

  runner::Runs run(const runner::Job& job, runner::RunWatcher& watch) override {
    return next_.run(job, watch);
  }
  void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                const runner::OutcomeCallback& keep, runner::RowWatch& watch) override {
    next_.run_grid(rows, runs, keep, watch);
  }
  bool interrupted() override { return next_.interrupted(); }

  /// Writes the new runs to the cache, and removes the oldest files beyond its size.
  void save() const;

 private:
  struct CachedRuns {
    std::map<std::uint64_t, metrics::Outcome> by_seed = {};
    BuildFiles found = {};
    bool has_grown = false;
  };

  CachedRuns& runs_of(const scenario::Scenario& scenario);
  CachedRuns read(const std::string& key);

  runner::Runner& next_;
  std::map<std::string, CachedRuns> all_;  // by the name of their file
  BuildFiles of_own_build_;                // These files have passed `need_own_build`.
  BuildFiles hashes_;                      // of this machine, as far as a store has asked for them
};

}  // namespace hearsay::cli
