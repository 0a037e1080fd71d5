#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/versions.hpp"

namespace hearsay::protocol {

/// The versions that a node still has to gossip, in the order of memberlist's `TransmitLimitedQueue`: first
/// those that were sent least often, and among these the newest.
class SendQueue {
 public:
  bool empty() const { return heap_.empty(); }

  void add(VersionIndex version) { push({.sends = 0, .number = ++added_, .version = version}); }

  /// Takes up to `space` versions for one packet. A version leaves the queue once it was sent `max` times.
  Versions pack(std::uint64_t space, std::uint32_t max) {
    std::vector<Waiting> taken;
    for (; taken.size() < space && !heap_.empty(); heap_.pop_back()) {
      std::ranges::pop_heap(heap_, goes_later);
      taken.push_back(heap_.back());
    }
    std::ranges::sort(taken, {}, &Waiting::version);
    Versions packed;
    for (Waiting each : taken) {
      packed.add(each.version);
      if (++each.sends < max) push(each);
    }
    return packed;
  }

 private:
  struct Waiting {
    std::uint32_t sends;
    std::uint32_t number;
    VersionIndex version;
  };

  static bool goes_later(const Waiting& a, const Waiting& b) {
    return a.sends != b.sends ? a.sends > b.sends : a.number < b.number;
  }

  void push(const Waiting& waiting) {
    heap_.push_back(waiting);
    std::ranges::push_heap(heap_, goes_later);
  }

  std::vector<Waiting> heap_;
  std::uint32_t added_ = 0;
};

}  // namespace hearsay::protocol
