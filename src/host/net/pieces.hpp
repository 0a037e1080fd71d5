#pragma once

#include <algorithm>
#include <cstddef>

#include "base/slicing.hpp"
#include "base/time.hpp"

namespace hearsay::host::net {

/// Releases the received bytes of a connection to its program piece by piece, for the fault `slice`. TCP has
/// already acknowledged them, as a proxy on the receiver's machine would have.
class Pieces {
 public:
  /// Records that `count` further bytes have arrived. If they are not sliced, all earlier ones are released,
  /// too.
  void add(std::size_t count, Slicing slicing, Tick now) {
    if (count == 0) return;
    if (!slicing) return release_all();
    const bool is_first = held_ == 0;
    held_ += count;
    if (!is_first) return;
    slicing_ = slicing;
    release_one(now);
  }

  /// How many bytes at the end of the receive buffer the program cannot read yet.
  std::size_t held() const { return held_; }

  /// When to call `release_one`, or `kNever`.
  Tick next() const { return held_ == 0 ? kNever : next_; }

  void release_one(Tick now) {
    constexpr Duration kGap = 10 * kMicrosecond;
    held_ -= std::min<std::size_t>(held_, slicing_.next_size());
    next_ = now + kGap;
  }

  void release_all() { held_ = 0; }

 private:
  std::size_t held_ = 0;
  Slicing slicing_;
  Tick next_ = kNever;
};

}  // namespace hearsay::host::net
