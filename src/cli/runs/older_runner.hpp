#pragma once

// A `Runner` for the older build of `check --against`, which caches that build's runs on disk.
//
// Each scenario has one store in the cache, with a row for each seed. The cache key, which is the file's
// name, is a hash of the scenario, its commands, its nodes' environment, and Hearsay's executable. The store
// also lists the hashes of all files that the nodes accessed, and is valid only while those are unchanged. So
// cached runs of one build are never mixed with runs of another. Cache errors never fail a command.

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

  /// Runs each scenario once, or takes its result from the cache. `run` and `run_grid` bypass the cache.
  /// Calls `take` only after all runs have ended.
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

  /// Writes the new runs to the cache, and evicts the oldest files if the cache exceeds its size limit.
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
  std::map<std::string, CachedRuns> all_;  // The runs of each scenario, by cache key.
  // The used files that `check_uses_own_build` has already accepted for the older build.
  BuildFiles of_own_build_;
  BuildFiles hashes_;  // The current hashes of files, computed on demand to validate stores.
};

}  // namespace hearsay::cli
