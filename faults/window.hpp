#pragma once

#include <optional>

#include "base/time.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// The times at which a fault is open, from its keys `at`, `for` and `every`. Each interval is an opening.
/// Opening k (from 0) starts at `at + k * every`, and excludes its end.
class Window {
 public:
  explicit Window(const scenario::Window& window) : window_(window) {}

  /// Which opening `at` falls into, if any.
  std::optional<std::uint64_t> opening(Tick at) const;

  /// The first instant after `at` at which the window opens or closes, or `kNever`.
  Tick change_after(Tick at) const;

  /// The last instant at or before `at` at which the window opened or closed, or `kBeforeAllTime` if it never
  /// did.
  Tick changed(Tick at) const;

  /// When opening `k` begins, or `kNever` if there is no such opening.
  Tick begin(std::uint64_t k) const;

  /// The instant at which the window has been open for `span` in total, or `kNever`.
  Tick when(Duration span) const;

  /// The number of the first opening that begins at `at` or later. If there is none, `begin` returns `kNever`
  /// for the result.
  std::uint64_t first_from(Tick at) const;

 private:
  scenario::Window window_;
};

}  // namespace hearsay::faults
