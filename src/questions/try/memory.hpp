#pragma once

// The lessons of a search, for runs that go on side by side. Results are taken in order, and only that adds
// lessons. A run that has asked for one too early is made again. So no result depends on how many runs go on
// at once.

#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "scenario/haste.hpp"

namespace hearsay::questions {

class Memory {
 public:
  /// The lessons that a run has asked for in vain.
  using Missed = std::set<scenario::Lesson>;

  /// Lets a run recall lessons. The memory must outlive that run.
  std::shared_ptr<const Missed> lend_to(scenario::Haste& haste) {
    auto missed = std::make_shared<Missed>();
    haste.recall = [this, missed](const scenario::Lesson& lesson) -> std::optional<Duration> {
      const std::scoped_lock lock(mutex_);
      if (lessons_.contains(lesson) && !missed->contains(lesson)) return lessons_.at(lesson);
      missed->insert(lesson);
      return {};
    };
    return missed;
  }

  /// Whether it has learned any of these by now.
  bool has_any(const Missed& missed) {
    const std::scoped_lock lock(mutex_);
    return std::ranges::any_of(missed,
                               [this](const scenario::Lesson& each) { return lessons_.contains(each); });
  }

  /// The first time that a lesson gets stays.
  void add(scenario::Lesson lesson, Duration to_show = 0) {
    const std::scoped_lock lock(mutex_);
    lessons_.emplace(std::move(lesson), to_show);
  }

 private:
  std::mutex mutex_;
  std::map<scenario::Lesson, Duration> lessons_;
};

}  // namespace hearsay::questions
