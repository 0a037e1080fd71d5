#include "metrics/commit_latencies.hpp"

#include <algorithm>
#include <iterator>

#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

void CommitLatencies::update(const CommitCounter& commit_counter, Tick now) {
  while (next_ < commit_counter.count_opened()) open_.push_back(next_++);
  const auto ended = std::partition(open_.begin(), open_.end(), [&](VersionIndex index) {
    return !commit_counter.is_committed(index) && !commit_counter.is_settled(index) &&
           now <= commit_counter.deadline(index);
  });
  const auto before = std::ssize(ascending_);
  for (auto index = ended; index != open_.end(); ++index) {
    const VersionRecord& record = commit_counter.record(*index);
    const Duration took = commit_counter.is_committed(*index) ? record.committed - record.published : kNever;
    ascending_.push_back(took);
    if (took != kNever) sum_ += took;
  }
  open_.erase(ended, open_.end());
  std::sort(ascending_.begin() + before, ascending_.end());
  std::inplace_merge(ascending_.begin(), ascending_.begin() + before, ascending_.end());
}

std::optional<Duration> CommitLatencies::at(double share) const {
  const Duration found = ascending_.empty() ? kNever : quantile(ascending_, share);
  return found == kNever ? std::nullopt : std::optional(found);
}

std::uint64_t CommitLatencies::committed_within(Duration time) const {
  return static_cast<std::uint64_t>(std::ranges::upper_bound(ascending_, time) - ascending_.begin());
}

}  // namespace hearsay::metrics
