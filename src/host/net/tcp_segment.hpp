#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.hpp"

namespace hearsay::host::net {

/// What TCP has sent, and the other side has not acknowledged.
struct Segment {
  std::uint64_t sequence = 0;
  std::string bytes = {};
  bool syn = false;
  bool fin = false;
  std::uint64_t order = 0;  ///< counts the transmissions of the connection; 0 before its first
  Tick sent = 0;
  bool is_resent = false;
  bool is_selected = false;  ///< A selective acknowledgement has it.
  bool is_lost = false;      ///< It waits to be sent again.

  std::uint64_t end() const { return sequence + bytes.size() + (syn || fin ? 1 : 0); }
};

/// The bytes of a stream that wait for their turn.
class ByteQueue {
 public:
  std::string_view view() const { return std::string_view(bytes_).substr(from_); }
  std::size_t size() const { return bytes_.size() - from_; }
  void push(std::string_view bytes) { bytes_ += bytes; }

  /// It moves the rest only once that is cheap.
  void pop(std::size_t count) {
    from_ += count;
    if (2 * from_ >= bytes_.size()) bytes_.erase(0, std::exchange(from_, 0));
  }

 private:
  std::string bytes_;
  std::size_t from_ = 0;
};

}  // namespace hearsay::host::net
