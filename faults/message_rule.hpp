#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

#include "base/message_batch.hpp"
#include "faults/effects.hpp"
#include "faults/fault.hpp"
#include "faults/selection.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/window.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::faults {

/// A fault on messages, with its window, its selectors, and its counts of eligible and hit messages.
class MessageRule {
 public:
  /// `index` is the rule's index among all faults.
  MessageRule(std::unique_ptr<MessageFault> fault, const Context& context, std::size_t index);

  /// Applies the fault to the messages of a batch that are not dropped and match the selectors. All messages
  /// must be sent during `opening` of the window. Returns how many were hit.
  std::uint64_t apply(MessageBatch& batch, std::uint64_t opening, Effects& effects);

  /// Whether any message of the batch is eligible.
  bool matches(const MessageBatch& batch, std::uint64_t opening, const Effects& effects) {
    return mark(batch, opening, effects) > 0;
  }

  std::size_t index() const { return index_; }

  /// Sets the rule's position in the order in which rules apply.
  void set_position(std::size_t place) { place_ = place; }
  std::size_t position() const { return place_; }
  const Window& window() const { return window_; }
  const TrafficFilter& aim() const { return aim_; }
  const MessageFault& fault() const { return *fault_; }

  /// Whether the decision on a message depends on earlier messages.
  bool remembers() const { return limited() || fault_->remembers(); }

  /// Whether the rule has a limit on the number of messages that it hits.
  bool limited() const { return limit_ != kNoLimit; }

  std::uint64_t eligible() const { return eligible_count_; }
  std::uint64_t hit() const { return hits_; }
  const metrics::HitUnits& units() const { return units_; }

  /// How many messages the rule may hit in all.
  std::uint64_t limit() const { return limit_; }

 private:
  static constexpr std::uint64_t kNoLimit = std::numeric_limits<std::uint64_t>::max();

  std::uint64_t apply_to_selected(MessageBatch& batch, std::uint64_t opening, Effects& effects);
  std::uint64_t mark(const MessageBatch& batch, std::uint64_t opening, const Effects& effects);
  std::uint64_t hit(MessageBatch& batch, std::uint64_t eligible, Effects& effects);
  std::uint64_t hit_in_parts(MessageBatch& batch, Effects& effects);
  void count_units(const MessageBatch& batch, std::uint64_t hits);
  FaultId id() const { return static_cast<FaultId>(index_ + 1); }

  std::unique_ptr<MessageFault> fault_;
  std::size_t index_;
  std::size_t place_ = 0;
  Window window_;
  LinkEnds ends_;
  NodeSelection openers_;
  TrafficFilter aim_;
  bool names_initiator_;
  std::uint64_t limit_;
  std::uint64_t eligible_count_ = 0;
  std::uint64_t hits_ = 0;
  metrics::HitUnits units_;
  std::vector<std::uint8_t> eligible_;  // The mask of the eligible messages in the current batch.
  std::vector<std::uint8_t> part_;      // The mask of the messages that `hit_in_parts` passes to the fault.
};

}  // namespace hearsay::faults
