#include "host/net/tcp_sender.hpp"

namespace hearsay::host::net {

/// As in Linux, Nagle's algorithm holds a short segment only while an earlier short one is unacknowledged. So
/// the tail of a long write is sent immediately.
std::optional<Segment> TcpSender::take(Waits waits) {
  const std::size_t size = std::min({max_bytes_, unsent(), window_end_ - std::min(window_end_, next_)});
  const bool is_last = size == unsent();
  const bool ends = is_last && is_finished_ && !has_sent_fin_;
  const bool is_short = size < max_bytes_;
  const bool must_wait =
      waits == Waits::always || (waits == Waits::for_acknowledgement && end_of_short_ > acknowledged_);
  if (!ends && (size == 0 || (is_short && is_last && must_wait))) return {};
  Segment segment = {.sequence = next_, .bytes = std::string(unsent_.view().substr(0, size)), .fin = ends};
  unsent_.pop(size);
  next_ = segment.end();
  has_sent_fin_ = ends;
  if (is_short) end_of_short_ = next_;
  return segment;
}

}  // namespace hearsay::host::net
