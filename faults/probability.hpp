#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/batch.hpp"
#include "base/random.hpp"
#include "faults/fault.hpp"
#include "faults/strength.hpp"

namespace hearsay::faults {

/// The chance with which a fault hits a message, independently of all others.
class Probability {
 public:
  /// Reads the rule's parameter "probability".
  explicit Probability(const Context& context);

  /// Draws under `key` which eligible messages are hit, and marks them in `hits`. Returns their number.
  std::uint64_t draw(Batch& batch, const Key& key, Picked eligible, std::vector<std::uint8_t>& hits) const;

  bool never() const { return share_.most() == 0; }
  bool constant() const { return share_.constant(); }

  /// The probability; nothing if it is ramped.
  std::optional<double> chance() const { return constant() ? std::optional(share_.most()) : std::nullopt; }

 private:
  Strength share_;
  Chance chance_;
};

/// A fault that hits each eligible message with its `probability`. Its subclasses say what a hit does.
class ChanceFault : public MessageFault {
 public:
  explicit ChanceFault(const Context& context) : key_(context.key), probability_(context) {}

  std::uint64_t judge(Batch& batch, Picked eligible, Fate mine, Effects& effects) final;
  bool off() const override { return probability_.never(); }
  std::optional<double> chance() const override { return probability_.chance(); }
  bool independent() const override { return probability_.constant(); }

 protected:
  const Key& key() const { return key_; }

  /// Applies the fault to the messages that are picked in `hits`. At least one is picked.
  virtual void hit(Batch& batch, Picked hits, Fate mine, Effects& effects) = 0;

 private:
  Key key_;
  Probability probability_;
  std::vector<std::uint8_t> hits_;
};

/// Drops the messages that are picked in `hits`: sets their fate to `mine`.
void take(Batch& batch, Picked hits, Fate mine);

/// Adds `marks` to the messages that are picked in `hits`.
void mark(Batch& batch, Picked hits, Marks marks);

}  // namespace hearsay::faults
