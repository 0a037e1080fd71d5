#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "faults/window.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The value of a rule's ramp at each instant. It is a whole number that goes in a straight line from one
/// number to another and then stays there, rounded to nearest. It starts anew in each opening of the rule's
/// window. It is the same on every machine. A value type.
class RampValue {
 public:
  /// The ramp of a share. Its value is the share times 2^32.
  static RampValue of_share(const scenario::Fault& rule);

  /// The ramp of a duration, in microseconds.
  static RampValue of_duration(const scenario::Fault& rule);

  /// `from` and `to` are from 0 to kLongest; `over` is above 0.
  RampValue(const scenario::Window& window, std::int64_t from, std::int64_t to, Duration over)
      : window_(window), from_(from), to_(to), over_(over) {}

  /// The value at an instant within an opening.
  std::int64_t at(Tick now) const;

  /// The greatest value that it reaches.
  std::int64_t max() const { return from_ < to_ ? to_ : from_; }

 private:
  Window window_;
  std::int64_t from_;
  std::int64_t to_;
  Duration over_;
};

/// A share in a rule: constant, or given by a ramp.
class RampedShare {
 public:
  /// Reads `parameter` of `rule`. If the rule does not have it, the share is `fallback`.
  RampedShare(const scenario::Fault& rule, std::string_view parameter, double fallback = 0);

  bool constant() const { return !ramp_; }

  /// The share at an instant in the window of the rule.
  double at(Tick at) const;

  /// The greatest share that it reaches.
  double max() const;

 private:
  double share_ = 0;
  std::optional<RampValue> ramp_;
};

/// A duration of a fault: random, or given by a ramp.
class RampedDuration {
 public:
  /// Reads the duration `parameter` of `rule`. The rule must have a value or a ramp for it.
  RampedDuration(const scenario::Fault& rule, std::string_view parameter);

  /// Whether it is always 0.
  bool zero() const { return ramping_ ? ramping_->max() == 0 : drawn_.max() == 0; }

  /// The duration for a drawn word, at an instant within an opening.
  Duration of(std::uint32_t drawn, Tick now) const { return ramping_ ? ramping_->at(now) : drawn_.of(drawn); }

 private:
  std::optional<RampValue> ramping_;
  RandomDuration drawn_;
};

}  // namespace hearsay::faults
