#pragma once

// A `Runner` for the older build of `check --against`, which caches that build's runs on disk.
//
// Each scenario has one store in the cache, with a row for each seed. The cache key, which is the file's
// name, is a hash of the scenario, its commands, its nodes' environment, and Hearsay's release and
// executable. The store also lists the hashes of all files that the nodes accessed, and is valid only while
// those are unchanged. Each command repeats one cached run, in case the nodes depend on something else. Cache
// errors never fail a command.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "runner/runner.hpp"

namespace hearsay::cli {

class OlderRunner final : public runner::ForwardingRunner {
 public:
  using ForwardingRunner::ForwardingRunner;

  /// Runs each scenario once, or takes its result from the cache. Calls `take` only after all runs have
  /// ended.
  void run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                runner::RunWatcher& watch) override;

  /// Writes the new runs to the cache, unless a file that they used has changed since. Evicts the oldest
  /// files if the cache exceeds its size limit.
  void save() const;

 private:
  struct CachedRuns {
    std::map<std::uint64_t, metrics::Outcome> by_seed = {};
    BuildFiles found = {};
    bool has_grown = false;
  };

  CachedRuns& runs_of(const scenario::Scenario& scenario);
  CachedRuns read(const std::string& key);
  const std::string& hash_of(const std::string& name);
  void verify(const scenario::Scenario& scenario);
  void check_checkout(const scenario::Scenario& scenario, BuildFiles found, const runner::Runs& run);

  std::map<std::string, CachedRuns> all_;  // The runs of each scenario, by cache key.
  // The used files that `check_uses_own_build` has already accepted for the older build.
  BuildFiles of_own_build_;
  BuildFiles hashes_;  // The hash that each file had when this command first needed it.
  bool has_verified_ = false;
  bool is_cache_wrong_ = false;  // Whether the repeated run has differed, so that no stored run is used.
};

}  // namespace hearsay::cli
