#pragma once

// The hints of a search, for runs that go on side by side. Results are taken in order, and only that adds
// hints. A run that has asked for one too early is made again. So no result depends on how many runs go on
// at once.

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "runner/repeat.hpp"

namespace hearsay::search {

class SearchMemory {
 public:
  /// Lets one run recall hints. The memory must outlive it.
  class Loan final : public runner::RunWatcher {
   public:
    explicit Loan(search::SearchMemory& memory) : memory_(memory) {}

    std::optional<Duration> recall(const metrics::SearchHint& hint) override {
      const std::scoped_lock lock(memory_.mutex_);
      if (memory_.hints_.contains(hint) && !missed_.contains(hint)) return memory_.hints_.at(hint);
      missed_.insert(hint);
      return {};
    }

    /// Whether the memory has by now learned something that the run asked for in vain.
    bool is_outdated() const {
      const std::scoped_lock lock(memory_.mutex_);
      return std::ranges::any_of(missed_, [this](const auto& each) { return memory_.hints_.contains(each); });
    }

   private:
    search::SearchMemory& memory_;
    std::set<metrics::SearchHint> missed_;
  };

  /// The first time that a hint gets stays.
  void add(metrics::SearchHint hint, Duration to_show = 0) {
    const std::scoped_lock lock(mutex_);
    hints_.emplace(std::move(hint), to_show);
  }

 private:
  std::mutex mutex_;
  std::map<metrics::SearchHint, Duration> hints_;
};

}  // namespace hearsay::search
