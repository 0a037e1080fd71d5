#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "faults/fault.hpp"
#include "faults/ramping.hpp"

namespace hearsay::faults {

/// Base class of the faults that hit each message with their `probability`, independently of other messages.
class RandomFault : public MessageFault {
 public:
  explicit RandomFault(const Context& context);

  bool is_off() const override { return share_.max() == 0; }
  bool is_independent() const override { return share_.constant(); }

  /// The probability, or nothing if the rule's key `ramp` changes it over time.
  std::optional<double> chance() const override {
    return share_.constant() ? std::optional(share_.max()) : std::nullopt;
  }

 protected:
  const RandomKey& key() const { return key_; }

  /// Draws with `key` which eligible messages are hit, and marks them in `hits_`. Returns their number.
  std::uint64_t draw(MessageBatch& batch, const RandomKey& key, MessageMask eligible);

  std::vector<std::uint8_t> hits_;

 private:
  RandomKey key_;
  RampedShare share_;
  Chance chance_;
};

/// A `RandomFault` with exactly one draw for each eligible message. Subclasses only implement `hit`.
class ChanceFault : public RandomFault {
 public:
  using RandomFault::RandomFault;

  std::uint64_t apply(MessageBatch& batch, MessageMask eligible, FaultId id, Effects& effects) final;

 protected:
  /// Applies the fault to the messages that `hits` selects. `hits` selects at least one.
  virtual void hit(MessageBatch& batch, MessageMask hits, FaultId id, Effects& effects) = 0;
};

/// Drops the messages that `hits` selects: sets their `dropped_by` to `id`.
void drop_messages(MessageBatch& batch, MessageMask hits, FaultId id);

/// Sets the flags `marks`, such as `kCut`, on the messages that `hits` selects.
void mark(MessageBatch& batch, MessageMask hits, MessageMarks marks);

}  // namespace hearsay::faults
