#include "host/net/tcp_receiver.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::host::net {

void TcpReceiver::begin(const Packet& syn) {
  acknowledged_ = expected_ = syn.sequence + 1;
  echo_ = syn.timestamp;
}

void TcpReceiver::receive(const Packet& packet, Tick now, const RoundTrip& round_trip) {
  const std::uint64_t end = end_of(packet);
  if (packet.sequence <= acknowledged_ && acknowledged_ <= end) echo_ = packet.timestamp;  // RFC 7323.
  if (end == packet.sequence) {
    if (end < expected_) due_ = now;  // An empty packet with an old sequence number is a probe.
    return;
  }
  has_duplicate_ = packet.sequence < expected_ || early_.contains(packet.sequence);
  if (end <= expected_) {  // A retransmission of old data: the peer has missed an acknowledgement.
    quick_left_ = kMaxQuick;
    is_interactive_ = false;
    delay_ = kMinDelay;
    due_ = now;
    return;
  }
  if (packet.sequence > expected_) {
    early_.insert_or_assign(packet.sequence, packet);
    due_ = now;
    return;
  }
  if (packet.bytes.size() >= full_size_) buffer_.measure(packet.echo, now, unread_.size() > 0);
  const bool fills_gap = !early_.empty();
  take(packet);
  while (!early_.empty() && early_.begin()->first <= expected_) take(early_.extract(early_.begin()).mapped());
  if (const std::size_t bytes = packet.bytes.size() + packet.vanished; bytes > 0)
    adapt_ack_delay(bytes, now, round_trip);
  is_interactive_ |= is_finished_;  // This side's FIN may follow, and carry the acknowledgement.

  const Duration delay = std::min({delay_, std::max(round_trip.smoothed(), kMinDelay), kMaxDelay});
  const bool is_urgent = fills_gap || (quick_left_ > 0 && !is_interactive_) ||
                         expected_ - acknowledged_ > full_size_ || due_ <= now + delay / 4;
  due_ = is_urgent ? now : std::min(due_, now + delay);
}

/// Appends the new bytes of `packet` to the stream. A retransmission may merge several segments, so its first
/// bytes may be duplicates.
void TcpReceiver::take(const Packet& packet) {
  if (end_of(packet) <= expected_) return;
  const std::string_view bytes = packet.bytes;
  unread_.push(bytes.substr(std::min(expected_ - packet.sequence, bytes.size())));
  expected_ = end_of(packet);
  is_finished_ = packet.fin;
}

/// Adapts the acknowledgement delay to the gaps between packets. At the start and after an idle period, it
/// switches to quick acknowledgements, since the sender's window is small then.
void TcpReceiver::adapt_ack_delay(std::size_t bytes, Tick now, const RoundTrip& round_trip) {
  short_segments_ += bytes < full_size_ ? 1 : 0;
  full_size_ = std::max(full_size_, bytes);
  const Duration gap = now - std::exchange(last_bytes_, now);
  if (delay_ == 0 || gap > round_trip.timeout()) quick_left_ = kMaxQuick;
  if (delay_ == 0)
    delay_ = kMinDelay;
  else if (gap < delay_)
    delay_ = std::min(delay_ / 2 + std::max(gap, kMinDelay / 2), round_trip.timeout());
}

void TcpReceiver::read(std::size_t count, Tick now) {
  unread_.pop(count);
  buffer_.note_read(count, unread_.size(), now);
  acknowledge_if_read(now);

  // Send a window update immediately if a small window has doubled, like tcp_cleanup_rbuf in Linux.
  if (!is_finished_ && 2 * offered() <= buffer_.capacity() && room() > 0 && room() >= 2 * offered())
    due_ = now;
}

/// Returns the window to advertise. A small amount of free space counts as none, to avoid the silly window
/// syndrome (RFC 1122).
std::size_t TcpReceiver::room() const {
  const std::size_t capacity = buffer_.capacity();
  const std::size_t free = capacity - std::min(capacity, unread_.size());
  return free < std::min(capacity / 2, std::max(capacity / 16, full_size_)) ? 0 : free;
}

/// Acknowledges short segments immediately once the program has read everything. The sender may be holding
/// back its next short segment until then (Nagle's algorithm).
void TcpReceiver::acknowledge_if_read(Tick now) {
  if (unread_.size() == 0 && short_segments_ > (is_interactive_ ? 1 : 0)) hurry(now);
}

void TcpReceiver::set_quick(bool is_quick, Tick now) {
  is_interactive_ = !is_quick;
  if (!is_quick || due_ == kNever) return;
  ++short_segments_;
  acknowledge_if_read(now);
}

/// Handles the expiry of the delayed acknowledgement timer: the program sent no reply in time to carry the
/// acknowledgement. If quick replies were expected (`is_interactive_`), they no longer are. Otherwise the
/// delay doubles.
void TcpReceiver::expire(const RoundTrip& round_trip) {
  delay_ = std::exchange(is_interactive_, false) ? kMinDelay : std::min(2 * delay_, round_trip.timeout());
}

void TcpReceiver::acknowledge(Packet& packet, Tick now) {
  packet.acknowledged = acknowledged_ = expected_;
  // An advertised window never shrinks.
  packet.window = static_cast<std::uint32_t>(std::max(room(), offered()));
  packet.echo = echo_;
  packet.reports_duplicate = std::exchange(has_duplicate_, false);
  for (const auto& [sequence, early] : early_) {
    if (packet.selected.empty() || packet.selected.back().second < sequence)
      packet.selected.emplace_back(sequence, sequence);
    packet.selected.back().second = std::max(packet.selected.back().second, end_of(early));
  }
  offered_end_ = expected_ + packet.window;
  short_segments_ = 0;
  if (std::exchange(due_, kNever) != kNever && quick_left_ > 0 && --quick_left_ == 0) delay_ = kMinDelay;
  is_interactive_ |= !packet.bytes.empty() && now - last_bytes_ < delay_;
}

}  // namespace hearsay::host::net
