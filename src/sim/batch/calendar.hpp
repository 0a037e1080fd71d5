#pragma once

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "sim/batch/arrival.hpp"

namespace hearsay::batch {

/// Messages on their way, grouped by the window of time in which they arrive. A window lasts 2^bits
/// microseconds, at most 2^16. Messages have no order inside a window.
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

  /// No message arrives before this instant; kNever: there is none.
  Tick next() const;

  /// Takes all messages that arrive at `last` or before, in the window of `last`. Offsets count from the
  /// beginning of that window. Valid until the next call.
  const std::vector<Arrival>& take(Tick last);

  Tick begin_of(Tick at) const { return at >> bits_ << bits_; }
  Tick end_of(Tick at) const { return begin_of(at) + (Tick{1} << bits_) - 1; }

 private:
  using Window = Tick;  // the number of a window
  static constexpr Window kNear = 1024;

  static std::size_t place(Window window) { return static_cast<std::size_t>(window % kNear); }

  unsigned bits_;
  Window first_ = 0;                            // the window that was taken last
  Window latest_ = 0;                           // the latest window in `near_` that ever had a message
  std::vector<std::vector<Arrival>> near_;      // the next kNear windows
  std::map<Window, std::vector<Arrival>> far_;  // all others
  std::vector<Arrival> taken_;
  std::vector<std::vector<Arrival>> spare_;  // memory for windows to come
};

}  // namespace hearsay::batch
