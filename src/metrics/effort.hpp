#pragma once

// Counts how often a cluster was started and how much work that took, by the purpose of each run.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace hearsay::metrics {

class SearchEffort {
 public:
  struct Count {
    std::uint64_t runs = 0;
    std::uint64_t work = 0;

    /// The number of the nodes' system calls that Hearsay intercepted, which tracks processor time more
    /// closely than `work` does. Calls during startup count several times: see `host::NodeSetup::calls`.
    std::uint64_t calls = 0;

    Count& operator+=(const Count& more) {
      runs += more.runs;
      work += more.work;
      calls += more.calls;
      return *this;
    }
  };
  using ByPurpose = std::map<std::string, Count>;

  /// Adds the cost of a run. A run whose result many other runs share has a nonzero `identity`, and counts
  /// only once, however often it is added.
  void add(std::string_view purpose, const Count& count, std::uint64_t identity = 0) {
    include({std::string(purpose), identity}, count);
  }

  SearchEffort& operator+=(const SearchEffort& other) {
    for (const auto& [key, count] : other.all_) include(key, count);
    return *this;
  }

  ByPurpose by_purpose() const {
    ByPurpose sums;
    for (const auto& [key, count] : all_) sums[key.first] += count;
    return sums;
  }

  Count total() const {
    Count sum;
    for (const auto& [key, count] : all_) sum += count;
    return sum;
  }

  /// The total without the shared runs (those with an identity), which further seeds do not have to repeat.
  Count unshared() const {
    Count sum;
    for (const auto& [key, count] : all_)
      if (key.second == 0) sum += count;
    return sum;
  }

 private:
  using Key = std::pair<std::string, std::uint64_t>;  // A purpose and an identity.

  void include(const Key& key, const Count& more) {
    Count& own = all_[key];
    if (key.second != 0) own = {};
    own += more;
  }

  std::map<Key, Count> all_;
};

}  // namespace hearsay::metrics
