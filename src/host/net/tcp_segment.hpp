#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.hpp"

namespace hearsay::host::net {

/// A TCP segment, which the sender keeps until the peer acknowledges it.
struct Segment {
  std::uint64_t sequence = 0;
  std::string bytes = {};
  bool syn = false;
  bool fin = false;
  /// The serial number of its latest transmission on the connection, or 0 if unsent.
  std::uint64_t order = 0;
  Tick sent = 0;
  bool is_resent = false;
  bool is_selected = false;  ///< Whether a SACK block has covered it.
  bool is_lost = false;      ///< Whether it is waiting to be retransmitted.

  std::uint64_t end() const { return sequence + bytes.size() + (syn || fin ? 1 : 0); }
};

/// A FIFO queue of bytes, stored contiguously.
class ByteQueue {
 public:
  std::string_view view() const { return std::string_view(bytes_).substr(from_); }
  std::size_t size() const { return bytes_.size() - from_; }
  void push(std::string_view bytes) { bytes_ += bytes; }

  /// Removes `count` bytes from the front. The storage is compacted only once half of it is consumed, which
  /// amortizes the cost.
  void pop(std::size_t count) {
    from_ += count;
    if (2 * from_ >= bytes_.size()) bytes_.erase(0, std::exchange(from_, 0));
  }

 private:
  std::string bytes_;
  std::size_t from_ = 0;
};

}  // namespace hearsay::host::net
