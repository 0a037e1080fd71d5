#include "host/net/tcp.hpp"

#include <bit>
#include <cerrno>
#include <optional>

namespace hearsay::host::net {
namespace {

// The defaults of Linux, from ip-sysctl in its documentation.
constexpr std::size_t kMaxSendBuffer = std::size_t{4} << 20;
constexpr int kLinearSynTimeouts = 4;
constexpr int kSynRetries = 6;
constexpr int kSynAckRetries = 5;
constexpr int kOrphanRetries = 8;
constexpr int kRetries = 15;

Duration backed_off(Duration timeout, int times) {
  return std::min(timeout << std::min(times, kRetries), RoundTrip::kMaxTimeout);
}

/// Returns a send buffer size that holds two congestion windows, including Linux's memory overhead for each
/// segment. See tcp_sndbuf_expand in Linux.
std::size_t send_buffer_for(std::int64_t window, std::size_t segment) {
  const std::size_t memory = std::bit_ceil(segment + 576) + 256;
  return std::min(2 * static_cast<std::size_t>(window) * memory, kMaxSendBuffer);
}

}  // namespace

Tcp::Tcp(Packet blank, std::uint64_t first_sequence, std::size_t segment, bool is_direct)
    : packet_template_(std::move(blank)),
      segment_(segment),
      is_direct_(is_direct),
      first_(first_sequence),
      sender_(first_sequence, segment),
      receiver_(segment),
      recovery_(segment),
      grown_buffer_(send_buffer_for(recovery_.window(), segment)) {}

void Tcp::set(const Options& options) {
  options_ = options;
  receiver_.fix_buffer(options.receive_buffer);
}

// ---- Opening the connection.

void Tcp::connect(Tick now) {
  state_ = State::syn_sent;
  send_syn(now);
}

void Tcp::answer(const Packet& syn, Tick now) {
  state_ = State::syn_received;
  peer_first_ = syn.sequence;
  receiver_.begin(syn);
  send_syn(now);
}

void Tcp::send_syn(Tick now) {
  waits_since_ = now;
  send(recovery_.send_new({.sequence = first_, .syn = true}, now), now);
}

/// Handles a packet in the state `syn_sent`. An acknowledgement of anything but this side's SYN comes from an
/// older connection, and gets an RST. In a simultaneous open, each side resends its SYN, which then
/// acknowledges the other one.
void Tcp::receive_first(const Packet& packet, Tick now) {
  if (packet.acknowledged != 0 && packet.acknowledged != first_ + 1)
    return packets_.push_back(reset_in_response_to(packet));
  if (packet.syn) {
    peer_first_ = packet.sequence;
    receiver_.begin(packet);
  }
  if (receiver_.expected() == 0) return;
  if (packet.acknowledged == 0) return send(recovery_.resend_syn(now), now);
  receive_acknowledgement(packet, now);
  send_acknowledgement(now);
}

// ---- Sending packets.

void Tcp::send(const Segment& segment, Tick now) {
  Packet& packet = packets_.emplace_back(packet_template_);
  packet.sequence = segment.sequence;
  packet.bytes = segment.bytes;
  packet.syn = segment.syn;
  packet.fin = segment.fin;
  packet.is_resent = segment.is_resent;
  packet.timestamp = now;
  receiver_.acknowledge(packet, now);
}

void Tcp::send_acknowledgement(Tick now) { send({.sequence = sender_.next()}, now); }

/// Sends the retransmissions, new segments and acknowledgement that are due. With `pushes`, a short segment
/// is never held back.
void Tcp::send_what_is_due(Tick now, bool pushes) {
  using Waits = TcpSender::Waits;
  if (state_ != State::open && state_ != State::time_wait) return;
  const bool is_held = (options_.is_corked || awaits_more_) && space() > 0;
  const Waits waits = pushes                                ? Waits::never
                      : is_held                             ? Waits::always
                      : options_.has_no_delay || is_direct_ ? Waits::never
                                                            : Waits::for_acknowledgement;
  while (const Segment* const lost = recovery_.resend_lost(now)) send(*lost, now);
  while ((sender_.unsent() > 0 || is_finished()) && recovery_.has_room()) {
    std::optional<Segment> fresh = sender_.take(waits);
    if (!fresh) break;
    if (recovery_.is_empty()) waits_since_ = now;
    window_probes_ = 0;
    send(recovery_.send_new(*std::move(fresh), now), now);
  }
  if (is_direct_ || (sender_.has_sent_fin() && peer_has_finished())) receiver_.hurry(now);
  if (receiver_.due() <= now) send_acknowledgement(now);
}

// ---- Receiving packets.

void Tcp::receive(const Packet& packet, Tick now) {
  if (state_ == State::closed) return;
  if (packet.rst) return receive_reset(packet);
  if (state_ == State::syn_sent) return receive_first(packet, now);
  if (packet.syn)  // The SYN-ACK was lost, or the peer has forgotten the connection.
    return state_ == State::syn_received ? send(recovery_.resend_syn(now), now) : send_acknowledgement(now);
  if (packet.sequence - peer_first_ >= kApart || packet.acknowledged <= first_ ||
      packet.acknowledged > sender_.next())
    return;
  receive_acknowledgement(packet, now);
  if (is_orphan_ && !packet.bytes.empty() && packet.sequence + packet.bytes.size() > receiver_.expected())
    return abort();
  receiver_.receive(packet, now, recovery_.round_trip());
  awaits_more_ = false;
  send_what_is_due(now);
  end_if_done(now);
}

void Tcp::receive_reset(const Packet& packet) {
  if (state_ == State::syn_sent) {
    if (packet.acknowledged == first_ + 1) fail(ECONNREFUSED);
  } else if (packet.sequence - peer_first_ < kApart) {
    fail(state_ == State::time_wait ? 0 : peer_has_finished() ? EPIPE : ECONNRESET);
  }
}

void Tcp::receive_acknowledgement(const Packet& packet, Tick now) {
  last_received_ = now;
  probes_ = 0;
  sender_.on_ack(packet.acknowledged, packet.window);
  if (!recovery_.acknowledge(packet, now)) return;
  grown_buffer_ = std::max(grown_buffer_, send_buffer_for(recovery_.window(), segment_));
  waits_since_ = now;
  if (std::exchange(has_opened_, true)) return;
  state_ = State::open;
  recovery_.recall(recalled_);
}

// ---- Reading, writing and closing.

std::size_t Tcp::write(std::string_view bytes, bool more, Tick now) {
  if (unacknowledged() == 0) waits_since_ = now;
  bytes = bytes.substr(0, space());
  sender_.write(bytes);
  if (!bytes.empty()) awaits_more_ = more;
  send_what_is_due(now);
  return bytes.size();
}

void Tcp::read(std::size_t count, Tick now) {
  receiver_.read(count, now);
  if (state_ == State::open && receiver_.due() <= now) send_acknowledgement(now);
}

void Tcp::flush(Tick now) {
  awaits_more_ = false;
  send_what_is_due(now, options_.has_no_delay);
}

void Tcp::set_quick_acknowledgements(bool are_quick, Tick now) {
  receiver_.set_quick(are_quick, now);
  send_what_is_due(now);
}

void Tcp::finish(Tick now) {
  has_closed_first_ |= !peer_has_finished();
  sender_.finish();
  send_what_is_due(now);
}

void Tcp::close(Tick now) {
  is_orphan_ = true;
  if (!unread().empty() || state_ == State::syn_sent) return abort();
  finish(now);
  end_if_done(now);
}

void Tcp::abort() {
  if (state_ == State::open || state_ == State::syn_received) {
    send_acknowledgement(last_received_);
    packets_.back() = reset_in_place_of(packets_.back());
  }
  fail(ECONNRESET);
}

void Tcp::end_if_done(Tick now) {
  if (state_ != State::open || !sender_.has_sent_fin() || !recovery_.is_empty()) return;
  if (peer_has_finished()) state_ = State::time_wait;
  if (peer_has_finished() || (is_orphan_ && ends_ == kNever)) ends_ = now + kTimeWait;
}

void Tcp::fail(int error) {
  state_ = State::closed;
  error_ = error;
  ends_ = kNever;
  recovery_.discard();
  sender_.discard();
}

// ---- Timers.

/// Returns when TCP_USER_TIMEOUT expires, or `kNever`. It runs while bytes are unacknowledged, or blocked by
/// the peer's window.
Tick Tcp::user_deadline() const {
  const bool waits = !recovery_.is_empty() || (window_probes_ > 0 && sender_.unsent() > 0);
  return options_.user_timeout > 0 && waits ? waits_since_ + options_.user_timeout : kNever;
}

Tick Tcp::next() const {
  return std::min({recovery_.next(), state_ == State::open ? receiver_.due() : kNever, ends_, next_probe(),
                   user_deadline()});
}

void Tcp::expire(Tick now) {
  if (ends_ <= now) return fail(0);
  if (user_deadline() <= now) return fail(ETIMEDOUT);
  if (receiver_.due() <= now) receiver_.expire(recovery_.round_trip());
  if (recovery_.next() <= now) recover(now);
  if (next_probe() <= now) probe(now);
  send_what_is_due(now);
}

void Tcp::recover(Tick now) {
  if (recovery_.timer() == TcpRecovery::Timer::reordering) return recovery_.end_reordering(now);
  if (recovery_.timer() == TcpRecovery::Timer::probe) {
    std::optional<Segment> fresh =
        recovery_.may_probe() ? sender_.take(TcpSender::Waits::never) : std::nullopt;
    if (const Segment* const sent = recovery_.probe(fresh ? &*fresh : nullptr, now)) send(*sent, now);
    return;
  }
  if (options_.user_timeout <= 0 && has_tried_enough(now)) return fail(ETIMEDOUT);
  const bool is_linear = state_ == State::syn_sent && recovery_.timeouts() < kLinearSynTimeouts;
  send(recovery_.time_out(now, !is_linear), now);
}

/// Whether to give up retransmitting. The handshake has a fixed number of retries. An established connection
/// gives up after the time that its retries would take if the backoff started at the minimum timeout.
bool Tcp::has_tried_enough(Tick now) const {
  if (state_ == State::syn_sent) return recovery_.timeouts() >= kLinearSynTimeouts + kSynRetries;
  if (state_ == State::syn_received) return recovery_.timeouts() >= kSynAckRetries;
  Duration all = 0;
  for (int retry = 0; retry <= (is_orphan_ ? kOrphanRetries : kRetries); ++retry)
    all += backed_off(RoundTrip::kMinTimeout, retry);
  return now - waits_since_ >= all;
}

/// Returns when the next zero-window probe or keepalive probe is due. The same timer also flushes corked
/// bytes.
Tick Tcp::next_probe() const {
  if (state_ != State::open || !recovery_.is_empty()) return kNever;
  if (sender_.unsent() > 0)
    return std::max(waits_since_, probed_) + backed_off(recovery_.round_trip().timeout(), window_probes_);
  if (!options_.keeps_alive) return kNever;
  return probes_ == 0 ? last_received_ + options_.idle : probed_ + options_.interval;
}

void Tcp::probe(Tick now) {
  send_what_is_due(now, true);
  if (!recovery_.is_empty()) return;
  const bool is_window_full = sender_.unsent() > 0;
  // A connection whose socket the program has closed gives up even if the peer answers its probes.
  if (is_window_full && is_orphan_ &&
      backed_off(recovery_.round_trip().timeout(), window_probes_) == RoundTrip::kMaxTimeout)
    return fail(ETIMEDOUT);
  const bool is_overdue =
      options_.user_timeout <= 0
          ? probes_ >= (is_window_full ? kRetries : options_.probes)
          : !is_window_full && probes_ > 0 && now - last_received_ >= options_.user_timeout;
  if (is_overdue) {
    abort();
    return fail(ETIMEDOUT);
  }
  ++probes_;
  window_probes_ += is_window_full ? 1 : 0;
  probed_ = now;
  send({.sequence = sender_.next() - 1}, now);
}

}  // namespace hearsay::host::net
