#pragma once

// The lessons of a search, for runs that go on side by side. Results are taken in order, and only that adds
// lessons. A run that has asked for one too early is made again. So no result depends on how many runs go on
// at once.

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "runner/repeat.hpp"

namespace hearsay::search {

class Memory {
 public:
  /// Lets one run recall lessons. The memory must outlive it.
  class Loan final : public runner::Watch {
   public:
    explicit Loan(search::Memory& memory) : memory_(memory) {}

    std::optional<Duration> recall(const metrics::Lesson& lesson) override {
      const std::scoped_lock lock(memory_.mutex_);
      if (memory_.lessons_.contains(lesson) && !missed_.contains(lesson)) return memory_.lessons_.at(lesson);
      missed_.insert(lesson);
      return {};
    }

    /// Whether the memory has by now learned something that the run asked for in vain.
    bool is_outdated() const {
      const std::scoped_lock lock(memory_.mutex_);
      return std::ranges::any_of(missed_,
                                 [this](const auto& each) { return memory_.lessons_.contains(each); });
    }

   private:
    search::Memory& memory_;
    std::set<metrics::Lesson> missed_;
  };

  /// The first time that a lesson gets stays.
  void add(metrics::Lesson lesson, Duration to_show = 0) {
    const std::scoped_lock lock(mutex_);
    lessons_.emplace(std::move(lesson), to_show);
  }

 private:
  std::mutex mutex_;
  std::map<metrics::Lesson, Duration> lessons_;
};

}  // namespace hearsay::search
