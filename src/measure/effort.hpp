#pragma once

// Counts how often a cluster was started and how much work that took, by the purpose of each run.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace hearsay::measure {

class Effort {
 public:
  struct Count {
    std::uint64_t runs = 0;
    std::uint64_t work = 0;
  };
  using ByPurpose = std::map<std::string, Count>;

  /// Many runs may use the result of one run. That has an `identity` other than 0, and counts only once.
  void add(std::string_view purpose, std::uint64_t work, std::uint64_t identity = 0) {
    include({std::string(purpose), identity}, {1, work});
  }

  Effort& operator+=(const Effort& other) {
    for (const auto& [key, count] : other.all_) include(key, count);
    return *this;
  }

  ByPurpose by_purpose() const {
    ByPurpose sums;
    for (const auto& [key, count] : all_) {
      sums[key.first].runs += count.runs;
      sums[key.first].work += count.work;
    }
    return sums;
  }

 private:
  using Key = std::pair<std::string, std::uint64_t>;  // a purpose and an identity

  void include(const Key& key, const Count& more) {
    Count& own = all_[key];
    own = key.second == 0 ? Count{own.runs + more.runs, own.work + more.work} : more;
  }

  std::map<Key, Count> all_;
};

}  // namespace hearsay::measure
