#include "faults/effects.hpp"

#include <algorithm>

namespace hearsay::faults {

MessageBatch& Effects::copy(const MessageBatch& of, MessageMask mask, const RandomKey& fault,
                            std::uint32_t k) {
  if (spare_.empty()) spare_.push_back(std::make_unique<MessageBatch>());
  copies_.push_back({std::move(spare_.back()), next_rule_});
  spare_.pop_back();
  MessageBatch& batch = *copies_.back().batch;
  const auto version = static_cast<std::uint64_t>(of.version());
  const RandomKey key = fault.with("copies").with(of.copy()).with(version);
  batch.copy(of, mask, std::max(1U, key.block(k, 0, 0, 0)[0]));
  return batch;
}

void Effects::on_version_settled(VersionIndex index) {
  const auto found = std::ranges::lower_bound(open_, index, {}, &OpenVersion::index);
  if (found != open_.end() && found->index == index) open_.erase(found);
}

std::span<const OpenVersion> Effects::opened_before(VersionIndex index, NodeId node) const {
  found_.clear();
  for (const OpenVersion& version : open_)
    if (version.index < index && (node == kInitiator || holds_version_(version.index, node)))
      found_.push_back(version);
  return found_;
}

Effects::CopiedBatch& Effects::take() {
  if (taken_.batch) spare_.push_back(std::move(taken_.batch));
  taken_ = std::move(copies_.front());
  copies_.pop_front();
  return taken_;
}

}  // namespace hearsay::faults
