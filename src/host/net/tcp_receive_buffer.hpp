#pragma once

// How many bytes may wait for a program. As in Linux, the buffer grows only with what the program reads in a
// round trip (tcp_rcv_space_adjust), and not at all once SO_RCVBUF has fixed it.

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/time.hpp"

namespace hearsay::host::net {

class ReceiveBuffer {
 public:
  // Linux's tcp_rmem.
  static constexpr std::size_t kFirst = 131'072;
  static constexpr std::size_t kMax = std::size_t{32} << 20;

  explicit ReceiveBuffer(std::size_t segment)
      : segment_(segment), most_read_(std::min<std::size_t>(10 * segment, 65'535)) {}

  /// 0 lets it grow.
  void fix(std::size_t size) { fixed_ = size; }
  std::size_t size() const { return fixed_ > 0 ? fixed_ : grown_; }

  /// The part of it that is left for the bytes of the stream.
  std::size_t capacity() const { return size() * segment_ / (segment_ + kOverhead); }

  /// A full segment has come, with the `echo` of our timestamp. A side that only receives has no other way to
  /// time the round trip. The sender may have waited for a program that `lags`, so a longer time then says
  /// nothing.
  void measure(Tick echo, Tick now, bool lags) {
    if (std::exchange(echo_, echo) == echo) return;
    if (const Duration sample = now - echo; sample < round_trip_)
      round_trip_ = sample;
    else if (!lags)
      round_trip_ += (sample - round_trip_) / 8;
  }

  /// The program has read `count` bytes, and has left `unread` ones.
  void note_read(std::size_t count, std::size_t unread, Tick now) {
    read_ += count;
    if (now - round_began_ < round_trip_) return;
    const std::size_t read = read_ - std::min(read_, unread);
    read_ = 0;
    round_began_ = now;
    if (read <= most_read_) return;

    // It has room for two rounds, and for a sender that goes on speeding up.
    const std::size_t twice = 2 * read;
    const std::size_t more = round_trip_ < kMillisecond
                                 ? twice * static_cast<std::size_t>(round_trip_) / std::size_t{kMillisecond}
                                 : 2 * twice * (read - most_read_) / most_read_;
    grown_ = std::clamp((twice + more) * (segment_ + kOverhead) / segment_, grown_, kMax);
    most_read_ = read;
  }

 private:
  static constexpr std::size_t kOverhead = 856;  // Linux counts 2,304 bytes for a segment of 1,448.

  std::size_t segment_;
  std::size_t fixed_ = 0;
  std::size_t grown_ = kFirst;

  Duration round_trip_ = kNever;
  Tick echo_ = kNever;
  Tick round_began_ = 0;
  std::size_t read_ = 0;   // in this round
  std::size_t most_read_;  // in any round
};

}  // namespace hearsay::host::net
