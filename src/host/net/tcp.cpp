#include "host/net/tcp.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

namespace hearsay::host::net {
namespace {

// Linux's defaults.
constexpr Duration kFirstTimeout = kSecond;
constexpr Duration kMinTimeout = 200 * kMillisecond;
constexpr Duration kMaxTimeout = 120 * kSecond;
constexpr Duration kTimeWait = 60 * kSecond;
constexpr int kSynRetries = 6;
constexpr int kSynAckRetries = 5;
constexpr int kOrphanRetries = 8;
constexpr int kRetries = 15;

/// Forgets the used beginning of a buffer, once that is cheap.
void use_up(std::string& buffer, std::size_t& from, std::size_t count) {
  from += count;
  if (2 * from >= buffer.size()) buffer.erase(0, std::exchange(from, 0));
}

std::uint64_t end_of(const Packet& packet) {
  return packet.sequence + packet.bytes.size() + packet.vanished + (packet.fin ? 1 : 0);
}

}  // namespace

Tcp::Tcp(Packet blank, std::uint64_t first_sequence, std::size_t segment)
    : blank_(std::move(blank)), segment_(segment), first_(first_sequence), next_sequence_(first_sequence) {}

// ---- The connection opens.

void Tcp::connect(Tick now) {
  state_ = State::syn_sent;
  send_new({.syn = true}, now);
}

void Tcp::answer(const Packet& syn, Tick now) {
  state_ = State::syn_received;
  peer_first_ = syn.sequence;
  expected_ = syn.sequence + 1;
  send_new({.syn = true}, now);
}

/// An acknowledgement of something else comes from an older connection, which the reset ends. If both sides
/// connect at once, each sends its SYN again, which then acknowledges the other one.
void Tcp::receive_first(const Packet& packet, Tick now) {
  if (packet.acknowledged != 0 && packet.acknowledged != first_ + 1)
    return packets_.push_back(reset_in_answer_to(packet));
  if (packet.syn) {
    peer_first_ = packet.sequence;
    expected_ = packet.sequence + 1;
  }
  if (expected_ == 0) return;
  if (packet.acknowledged == 0) return transmit(in_flight_.front(), now);
  heard_ = now;
  receive_acknowledgement(packet, now);
  send_acknowledgement();
}

// ---- Packets leave.

Packet Tcp::header() const {
  Packet packet = blank_;
  packet.sequence = next_sequence_;
  packet.acknowledged = expected_;
  packet.window = static_cast<std::uint32_t>(kBuffer - std::min(kBuffer, unread().size()));
  for (const auto& [sequence, early] : early_) {
    if (packet.selected.empty() || packet.selected.back().second != sequence)
      packet.selected.emplace_back(sequence, sequence);
    packet.selected.back().second = end_of(early);
  }
  return packet;
}

void Tcp::send_acknowledgement() {
  packets_.push_back(header());
  offered_end_ = expected_ + packets_.back().window;
}

void Tcp::send_new(Segment segment, Tick now) {
  if (in_flight_.empty()) waits_since_ = now;
  segment.sequence = next_sequence_;
  segment.first_sent = now;
  next_sequence_ = segment.end();
  bytes_in_flight_ += segment.bytes.size();
  transmit(in_flight_.emplace_back(std::move(segment)), now);
}

void Tcp::transmit(Segment& segment, Tick now) {
  segment.is_resent = segment.order != 0;
  segment.order = ++transmissions_;
  segment.sent = now;
  segment.is_lost = false;
  send_acknowledgement();
  Packet& packet = packets_.back();
  packet.sequence = segment.sequence;
  packet.bytes = segment.bytes;
  packet.syn = segment.syn;
  packet.fin = segment.fin;
  packet.is_resent = segment.is_resent;
  if (resends_ == kNever) resends_ = now + timeout();
}

void Tcp::send_what_fits(Tick now) {
  if (state_ != State::open) return;
  const auto is_under_way = [](const Segment& segment) { return !segment.is_selected && !segment.is_lost; };
  auto space =
      static_cast<std::int64_t>(congestion_window_) - std::ranges::count_if(in_flight_, is_under_way);
  for (Segment& segment : in_flight_)
    if (segment.is_lost && space-- > 0) transmit(segment, now);
  for (; space > 0 && unsent_from_ < unsent_.size() && next_sequence_ < window_end_; --space) {
    std::string bytes = unsent_.substr(unsent_from_, std::min(segment_, window_end_ - next_sequence_));
    use_up(unsent_, unsent_from_, bytes.size());
    send_new({.bytes = std::move(bytes)}, now);
  }
  if (is_finished_ && unsent_from_ == unsent_.size() && !std::exchange(has_sent_fin_, true))
    send_new({.fin = true}, now);
}

// ---- Packets arrive.

void Tcp::receive(const Packet& packet, Tick now) {
  if (state_ == State::closed) return;
  if (packet.rst) return receive_reset(packet);
  if (state_ == State::syn_sent) return receive_first(packet, now);
  if (packet.syn)  // our answer got lost, or the other side has forgotten the connection
    return state_ == State::syn_received ? transmit(in_flight_.front(), now) : send_acknowledgement();
  if (packet.sequence - peer_first_ >= kApart || packet.acknowledged <= first_ ||
      packet.acknowledged > next_sequence_)
    return;
  heard_ = now;
  probes_ = 0;
  receive_acknowledgement(packet, now);
  receive_bytes(packet);
  send_what_fits(now);
  end_if_done(now);
}

void Tcp::receive_reset(const Packet& packet) {
  if (state_ == State::syn_sent) {
    if (packet.acknowledged == first_ + 1) fail(ECONNREFUSED);
  } else if (packet.sequence - peer_first_ < kApart) {
    fail(state_ == State::time_wait ? 0 : peer_has_finished_ ? EPIPE : ECONNRESET);
  }
}

void Tcp::receive_acknowledgement(const Packet& packet, Tick now) {
  window_end_ = std::max(window_end_, packet.acknowledged + packet.window);
  std::uint64_t arrived = 0;  // the last transmission that is known to have arrived
  if (!in_flight_.empty() && in_flight_.front().end() <= packet.acknowledged)
    grown_buffer_ = std::clamp(3 * bytes_in_flight_, grown_buffer_, kBuffer);
  while (!in_flight_.empty() && in_flight_.front().end() <= packet.acknowledged) {
    const Segment& segment = in_flight_.front();
    // Linux knows from timestamps which transmission has arrived. So it learns that a link has become slower.
    const bool is_original = packet.answers_original && segment.end() == packet.acknowledged;
    if (!segment.is_selected && (is_original || !segment.is_resent || round_trip_ < 0))
      measure(now - (is_original ? segment.first_sent : segment.sent));
    if (!segment.is_resent) arrived = segment.order;
    if (segment.syn) {
      state_ = State::open;
      has_opened_ = true;
    } else if (congestion_window_ < threshold_ ||
               congestion_window_ <= 2 * static_cast<double>(in_flight_.size())) {
      congestion_window_ += congestion_window_ < threshold_ ? 1 : 1 / congestion_window_;
    }
    bytes_in_flight_ -= segment.bytes.size();
    in_flight_.pop_front();
    timeouts_ = 0;
    waits_since_ = now;
    resends_ = in_flight_.empty() ? kNever : now + timeout();
  }
  find_losses(packet, arrived);
}

/// Packets keep their order. So a segment is lost if one that left after it has arrived.
void Tcp::find_losses(const Packet& packet, std::uint64_t arrived) {
  if (packet.selected.empty()) return;
  auto range = packet.selected.begin();
  for (Segment& segment : in_flight_) {
    while (range != packet.selected.end() && range->second < segment.end()) ++range;
    if (range == packet.selected.end() || range->first > segment.sequence) continue;
    segment.is_selected = true;
    segment.is_lost = false;
    arrived = std::max(arrived, segment.order);
  }
  for (Segment& segment : in_flight_) {
    if (segment.is_selected || segment.is_lost || segment.order > arrived) continue;
    segment.is_lost = true;
    if (segment.sequence < recovers_until_) continue;
    recovers_until_ = next_sequence_;
    const double used = std::min(congestion_window_, std::max(static_cast<double>(in_flight_.size()), 10.0));
    congestion_window_ = threshold_ = std::max(used / 2, 2.0);
  }
}

void Tcp::measure(Duration round_trip) {
  const bool is_first = round_trip_ < 0;
  variation_ = is_first ? round_trip / 2 : (3 * variation_ + std::abs(round_trip_ - round_trip)) / 4;
  round_trip_ = is_first ? round_trip : (7 * round_trip_ + round_trip) / 8;
}

/// A segment is always sent again as it was, so it is either old, or new as a whole.
void Tcp::receive_bytes(const Packet& packet) {
  if (packet.sequence < expected_) return send_acknowledgement();
  if (end_of(packet) == packet.sequence) return;
  if (is_orphan_ && !packet.bytes.empty()) return abort();
  if (packet.sequence > expected_) {
    early_.emplace(packet.sequence, packet);
  } else {
    take_in_order(packet);
    while (const auto early = early_.extract(expected_)) take_in_order(early.mapped());
  }
  send_acknowledgement();
  packets_.back().answers_original = !packet.is_resent && end_of(packet) == expected_;
}

void Tcp::take_in_order(const Packet& packet) {
  unread_ += packet.bytes;
  expected_ = end_of(packet);
  peer_has_finished_ = packet.fin;
}

// ---- The program reads, writes and closes.

std::size_t Tcp::write(std::string_view bytes, Tick now) {
  if (unacknowledged() == 0) waits_since_ = now;
  bytes = bytes.substr(0, space());
  unsent_ += bytes;
  send_what_fits(now);
  return bytes.size();
}

void Tcp::read(std::size_t count) {
  use_up(unread_, unread_from_, count);
  if (state_ == State::open && expected_ + kBuffer / 2 >= offered_end_ + unread().size())
    send_acknowledgement();  // the window has grown by half the buffer
}

void Tcp::finish(Tick now) {
  is_finished_ = true;
  send_what_fits(now);
}

void Tcp::close(Tick now) {
  is_orphan_ = true;
  if (!unread().empty() || state_ == State::syn_sent) return abort();
  finish(now);
  end_if_done(now);
}

void Tcp::abort() {
  if (state_ == State::open || state_ == State::syn_received) packets_.push_back(reset_in_place_of(header()));
  fail(ECONNRESET);
}

void Tcp::end_if_done(Tick now) {
  if (state_ != State::open || !has_sent_fin_ || !in_flight_.empty()) return;
  if (peer_has_finished_) state_ = State::time_wait;
  if (peer_has_finished_ || (is_orphan_ && ends_ == kNever)) ends_ = now + kTimeWait;
}

void Tcp::fail(int error) {
  state_ = State::closed;
  error_ = error;
  resends_ = ends_ = kNever;
  in_flight_.clear();
  early_.clear();
  unsent_.clear();
  unsent_from_ = bytes_in_flight_ = 0;
}

// ---- Timers.

Duration Tcp::timeout() const {
  const Duration first =
      round_trip_ < 0 ? kFirstTimeout : round_trip_ + std::max(kMinTimeout, 4 * variation_);
  return std::min(first << timeouts_, kMaxTimeout);
}

/// A probe asks for an acknowledgement: because the other side had no room, or to see whether it is alive.
Tick Tcp::next_probe() const {
  if (state_ != State::open || !in_flight_.empty()) return kNever;
  if (unsent_from_ < unsent_.size())
    return std::max(heard_, probed_) + std::min(kFirstTimeout << std::min(probes_, kRetries), kMaxTimeout);
  if (!options_.keeps_alive) return kNever;
  return probes_ == 0 ? heard_ + options_.idle : probed_ + options_.interval;
}

Tick Tcp::next() const {
  const bool may_give_up = options_.user_timeout > 0 && resends_ != kNever;
  return std::min(
      {resends_, ends_, next_probe(), may_give_up ? waits_since_ + options_.user_timeout : kNever});
}

void Tcp::expire(Tick now) {
  if (ends_ <= now) return fail(0);
  if (resends_ != kNever) return time_out(now);
  if (next_probe() <= now) probe(now);
}

void Tcp::time_out(Tick now) {
  const int max = state_ == State::syn_sent       ? kSynRetries
                  : state_ == State::syn_received ? kSynAckRetries
                  : is_orphan_                    ? kOrphanRetries
                                                  : kRetries;
  if (options_.user_timeout > 0 ? now >= waits_since_ + options_.user_timeout : timeouts_ >= max)
    return fail(ETIMEDOUT);
  if (timeouts_ == 0 && has_opened_) threshold_ = std::max(std::min(congestion_window_, 20.0) / 2, 2.0);
  timeouts_ = std::min(timeouts_ + 1, kRetries);
  if (has_opened_) congestion_window_ = 1;
  recovers_until_ = next_sequence_;
  for (Segment& segment : in_flight_) segment.is_lost = !segment.is_selected;
  resends_ = kNever;
  transmit(in_flight_.front(), now);
}

void Tcp::probe(Tick now) {
  const bool lacks_room = unsent_from_ < unsent_.size();
  const bool is_overdue = options_.user_timeout <= 0 ? probes_ >= (lacks_room ? kRetries : options_.probes)
                          : lacks_room               ? now - waits_since_ >= options_.user_timeout
                                                     : probes_ > 0 && now - heard_ >= options_.user_timeout;
  if (is_overdue) {
    abort();
    return fail(ETIMEDOUT);
  }
  ++probes_;
  probed_ = now;
  send_acknowledgement();
  --packets_.back().sequence;
}

}  // namespace hearsay::host::net
