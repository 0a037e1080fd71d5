#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/batch.hpp"
#include "base/random.hpp"
#include "faults/fault.hpp"
#include "faults/ramping.hpp"

namespace hearsay::faults {

/// A fault that hits each message with its "probability", independently of all others.
class RandomFault : public MessageFault {
 public:
  explicit RandomFault(const Context& context);

  bool off() const override { return share_.most() == 0; }
  bool independent() const override { return share_.constant(); }

  /// The probability; nothing if it is ramped.
  std::optional<double> chance() const override {
    return share_.constant() ? std::optional(share_.most()) : std::nullopt;
  }

 protected:
  const Key& key() const { return key_; }

  /// Draws under `key` which eligible messages are hit, and marks them in `hits_`. Returns their number.
  std::uint64_t draw(Batch& batch, const Key& key, Picked eligible);

  std::vector<std::uint8_t> hits_;

 private:
  Key key_;
  Strength share_;
  Chance chance_;
};

/// Such a fault with one draw for each eligible message. Its subclasses say what a hit does.
class ChanceFault : public RandomFault {
 public:
  using RandomFault::RandomFault;

  std::uint64_t judge(Batch& batch, Picked eligible, Fate mine, Effects& effects) final;

 protected:
  /// Applies the fault to the messages that are picked in `hits`. At least one is picked.
  virtual void hit(Batch& batch, Picked hits, Fate mine, Effects& effects) = 0;
};

/// Drops the messages that are picked in `hits`: sets their fate to `mine`.
void take(Batch& batch, Picked hits, Fate mine);

/// Adds `marks` to the messages that are picked in `hits`.
void mark(Batch& batch, Picked hits, Marks marks);

}  // namespace hearsay::faults
