#include "metrics/commit_latencies.hpp"

#include <algorithm>
#include <iterator>

#include "metrics/commit_counter.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

void CommitLatencies::update(const Ledger& ledger, Tick now) {
  while (next_ < ledger.opened()) open_.push_back(next_++);
  const auto ended = std::partition(open_.begin(), open_.end(), [&](Slot slot) {
    return !ledger.committed(slot) && !ledger.settled(slot) && now <= ledger.deadline(slot);
  });
  const auto before = std::ssize(ascending_);
  for (auto slot = ended; slot != open_.end(); ++slot) {
    const VersionRecord& record = ledger.record(*slot);
    const Duration took = ledger.committed(*slot) ? record.committed - record.published : kNever;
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
