#pragma once

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "sim/batch/arrival.hpp"

namespace hearsay::batch {

/// A calendar queue of the messages in flight, grouped by the window of time in which they arrive. A window
/// lasts 2^`bits` microseconds, and at most 2^16. The messages within a window are unordered.
class Calendar {
 public:
  explicit Calendar(unsigned bits) : bits_(bits), near_(kNear) {}

  /// Adds a message. It must not arrive before the window that was taken last.
  void push(VersionIndex version, NodeId to, Tick at) {
    const bool near = at >> bits_ < first_ + kNear;
    if (near) latest_ = std::max(latest_, at >> bits_);
    std::vector<Arrival>& window = near ? near_[place(at >> bits_)] : far_[at >> bits_];
    if (window.capacity() == 0 && !spare_.empty()) {
      window = std::move(spare_.back());
      spare_.pop_back();
    }
    window.emplace_back(static_cast<std::uint32_t>(at - begin_of(at)), version, to);
  }

  /// A lower bound on the next arrival time, or `kNever` if no message is in flight.
  Tick next() const;

  /// Removes and returns the messages in the window of `last` that arrive at `last` or before. Their offsets
  /// count from the start of that window. The result is valid until the next call.
  const std::vector<Arrival>& take(Tick last);

  Tick begin_of(Tick at) const { return at >> bits_ << bits_; }
  Tick end_of(Tick at) const { return begin_of(at) + (Tick{1} << bits_) - 1; }

 private:
  using Window = Tick;  // The number of a window.
  static constexpr Window kNear = 1024;

  static std::size_t place(Window window) { return static_cast<std::size_t>(window % kNear); }

  unsigned bits_;
  Window first_ = 0;                        // The window that was taken last.
  Window latest_ = 0;                       // The latest window in `near_` that ever had a message.
  std::vector<std::vector<Arrival>> near_;  // A ring buffer of the next `kNear` windows.
  // The windows that were beyond `near_` when a message was added.
  std::map<Window, std::vector<Arrival>> far_;
  std::vector<Arrival> taken_;
  std::vector<std::vector<Arrival>> spare_;  // Empty vectors whose memory new windows reuse.
};

}  // namespace hearsay::batch
