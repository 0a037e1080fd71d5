#pragma once

// Tunes the size of a TCP receive buffer. As in Linux (tcp_rcv_space_adjust), the buffer grows with the bytes
// that the program reads in a round trip, unless SO_RCVBUF has fixed its size.

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/time.hpp"

namespace hearsay::host::net {

class ReceiveBuffer {
 public:
  // The default and the maximum of Linux's tcp_rmem.
  static constexpr std::size_t kFirst = 131'072;
  static constexpr std::size_t kMax = std::size_t{32} << 20;

  explicit ReceiveBuffer(std::size_t segment)
      : segment_(segment), most_read_(std::min<std::size_t>(10 * segment, 65'535)) {}

  /// Sets a fixed size in bytes. A size of 0 lets the buffer grow.
  void fix(std::size_t size) { fixed_ = size; }
  std::size_t size() const { return fixed_ > 0 ? fixed_ : grown_; }

  /// The part of the buffer that is available for payload, after the overhead of each segment.
  std::size_t capacity() const { return size() * segment_ / (segment_ + kOverhead); }

  /// Samples the round-trip time when a full segment arrives with `echo`, the timestamp that this side sent.
  /// A side that only receives has no other way to measure it. If the program `lags` in reading, the sender
  /// may have been waiting for it, so a sample can then only lower the estimate.
  void measure(Tick echo, Tick now, bool lags) {
    if (std::exchange(echo_, echo) == echo) return;
    if (const Duration sample = now - echo; sample < round_trip_)
      round_trip_ = sample;
    else if (!lags)
      round_trip_ += (sample - round_trip_) / 8;
  }

  /// Records that the program has read `count` bytes, and has left `unread` bytes in the buffer.
  void note_read(std::size_t count, std::size_t unread, Tick now) {
    read_ += count;
    if (now - round_began_ < round_trip_) return;
    const std::size_t read = read_ - std::min(read_, unread);
    read_ = 0;
    round_began_ = now;
    if (read <= most_read_) return;

    // Make room for two round trips of data, plus a margin for a sender that keeps speeding up.
    const std::size_t twice = 2 * read;
    const std::size_t more = round_trip_ < kMillisecond
                                 ? twice * static_cast<std::size_t>(round_trip_) / std::size_t{kMillisecond}
                                 : 2 * twice * (read - most_read_) / most_read_;
    grown_ = std::clamp((twice + more) * (segment_ + kOverhead) / segment_, grown_, kMax);
    most_read_ = read;
  }

 private:
  static constexpr std::size_t kOverhead = 856;  // Linux accounts 2,304 bytes for a segment of 1,448.

  std::size_t segment_;
  std::size_t fixed_ = 0;
  std::size_t grown_ = kFirst;

  Duration round_trip_ = kNever;
  Tick echo_ = kNever;
  Tick round_began_ = 0;
  std::size_t read_ = 0;   // The bytes read in this round trip.
  std::size_t most_read_;  // The most bytes read in any round trip.
};

}  // namespace hearsay::host::net
