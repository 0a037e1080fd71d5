#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "faults/window.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The value of a rule's `ramp` over time: an integer that changes linearly from `from` to `to`, and then
/// stays there. It restarts in each opening of the rule's window. It is computed with integers and rounded to
/// nearest, so it is the same on every machine.
class RampValue {
 public:
  /// Returns the ramp of a fraction, such as a probability. Its values are the fraction times 2^32.
  static RampValue of_share(const scenario::Fault& rule);

  /// The ramp of a duration, in microseconds.
  static RampValue of_duration(const scenario::Fault& rule);

  /// `from` and `to` must be in 0..`kLongest`, and `over` must be positive.
  RampValue(const scenario::Window& window, std::int64_t from, std::int64_t to, Duration over)
      : window_(window), from_(from), to_(to), over_(over) {}

  /// The value at `now`, which must be within an opening of the window.
  std::int64_t at(Tick now) const;

  /// The greatest value of the ramp.
  std::int64_t max() const { return from_ < to_ ? to_ : from_; }

 private:
  Window window_;
  std::int64_t from_;
  std::int64_t to_;
  Duration over_;
};

/// A parameter of a rule that is a fraction, such as a probability. It is constant, or follows a ramp.
class RampedShare {
 public:
  /// Reads `parameter` of `rule`. If the rule does not have it, the fraction is `fallback`.
  RampedShare(const scenario::Fault& rule, std::string_view parameter, double fallback = 0);

  bool constant() const { return !ramp_; }

  /// The fraction at `at`, which must be within an opening of the window.
  double at(Tick at) const;

  /// The greatest value of the fraction.
  double max() const;

 private:
  double share_ = 0;
  std::optional<RampValue> ramp_;
};

/// A parameter of a rule that is a duration. It is drawn from a distribution, or follows a ramp.
class RampedDuration {
 public:
  /// Reads the duration `parameter` of `rule`. The rule must have a value or a ramp for it.
  RampedDuration(const scenario::Fault& rule, std::string_view parameter);

  /// Whether the duration is always 0.
  bool zero() const { return ramping_ ? ramping_->max() == 0 : drawn_.max() == 0; }

  /// Returns the duration for the random word `drawn`, or the ramp's value at `now` if there is a ramp.
  Duration of(std::uint32_t drawn, Tick now) const { return ramping_ ? ramping_->at(now) : drawn_.of(drawn); }

 private:
  std::optional<RampValue> ramping_;
  RandomDuration drawn_;
};

}  // namespace hearsay::faults
