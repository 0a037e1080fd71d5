#pragma once

#include <cstdint>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::batch {

/// A message in flight: its version, its receiver and its arrival time. It is packed into 8 bytes, since
/// there are millions of them.
class Arrival {
 public:
  /// `offset` is the arrival time in microseconds, counted from the start of the time interval under which
  /// `Calendar` stores the message. It must be below 2^16.
  Arrival(std::uint32_t offset, VersionIndex version, NodeId to)
      : bits_(std::uint64_t{offset} << 48 | std::uint64_t{version} << 28 | to) {}
  Arrival() = default;

  std::uint32_t offset() const { return static_cast<std::uint32_t>(bits_ >> 48); }
  VersionIndex version() const { return static_cast<VersionIndex>(bits_ >> 28 & ((1U << 20) - 1)); }
  NodeId to() const { return static_cast<NodeId>(bits_ & (kMaxNodes - 1)); }

 private:
  std::uint64_t bits_ = 0;
};

/// Sorts arrivals by their offsets. `spare` is scratch space.
void sort(std::vector<Arrival>& arrivals, std::vector<Arrival>& spare);

}  // namespace hearsay::batch
