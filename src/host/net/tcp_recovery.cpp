#include "host/net/tcp_recovery.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::host::net {
namespace {

constexpr Duration kMinTimer = 2 * kMillisecond;
constexpr std::int64_t kDuplicateThreshold = 3;

}  // namespace

// ---- Sending segments.

void TcpRecovery::set_lost(Segment& segment, bool is_lost) {
  lost_ += (is_lost ? 1 : 0) - (segment.is_lost ? 1 : 0);
  segment.is_lost = is_lost;
}

const Segment& TcpRecovery::transmit(Segment& segment, Tick now) {
  segment.is_resent = segment.order != 0;
  segment.order = ++transmissions_;
  segment.sent = last_sent_ = now;
  set_lost(segment, false);
  window_.count_sent();
  if (std::ssize(segments_) > used_ || segments_.front().sequence >= used_until_) {
    used_ = std::ssize(segments_);
    used_until_ = end_;
  }
  return segment;
}

const Segment& TcpRecovery::send_new(Segment segment, Tick now) {
  if (segments_.empty()) {
    window_.restart((now - last_sent_) / round_trip_.timeout());
    set_timer(Timer::timeout, now + round_trip_.timeout());
  }
  bytes_ += segment.bytes.size();
  end_ = segment.end();
  const Segment& sent = transmit(segments_.emplace_back(std::move(segment)), now);
  schedule_probe(now, segments_.front().sent + round_trip_.timeout());
  return sent;
}

/// Retransmits the segment at `index`. The following segments are merged into it while they fit, like
/// tcp_retrans_collapse in Linux.
const Segment& TcpRecovery::resend(std::size_t index, Tick now) {
  while (index + 1 < segments_.size() && !segments_[index].syn && !segments_[index + 1].is_selected &&
         segments_[index].bytes.size() + segments_[index + 1].bytes.size() <= max_bytes_) {
    segments_[index].bytes += segments_[index + 1].bytes;
    segments_[index].fin = segments_[index + 1].fin;
    set_lost(segments_[index + 1], false);
    segments_.erase(segments_.begin() + static_cast<std::ptrdiff_t>(index) + 1);
  }
  if (state_ != State::open) {
    first_resent_ = std::min(first_resent_, now);
    ++needed_resends_;
  }
  return transmit(segments_[index], now);
}

const Segment* TcpRecovery::resend_lost(Tick now) {
  if (state_ == State::open) return nullptr;
  const auto lost = std::ranges::find_if(segments_, &Segment::is_lost);
  if (lost == segments_.end() || !has_room()) return nullptr;
  if (lost == segments_.begin() && timer_ != Timer::reordering)
    set_timer(Timer::timeout, now + round_trip_.timeout());
  return &resend(static_cast<std::size_t>(lost - segments_.begin()), now);
}

const Segment& TcpRecovery::resend_syn(Tick now) {
  set_timer(Timer::timeout, now + round_trip_.timeout());
  return resend(0, now);
}

void TcpRecovery::discard() {
  segments_.clear();
  bytes_ = 0;
  selected_ = lost_ = 0;
  next_ = kNever;
}

// ---- Processing acknowledgements.

bool TcpRecovery::acknowledge(const Packet& packet, Tick now) {
  const std::uint64_t arrived_before = arrived_;
  const bool opens = !segments_.empty() && segments_.front().syn;
  const int timeouts = timeouts_;
  News news = take_acknowledged(packet, now);
  take_selected(packet, now, news);
  if (news.sent != kNever || news.advances) {
    const bool ends_round = packet.acknowledged > round_end_;
    round_trip_.measure(now - (news.sent != kNever ? news.sent : packet.echo), ends_round);
    if (ends_round) round_end_ = end_;
  }
  process_probe_ack(packet, news);
  end_episode(packet, news);

  const Tick reordering = timer_ == Timer::reordering ? next_ : kNever;
  const bool has_lost = arrived_ != arrived_before && find_losses(now);
  if (state_ == State::recovery && news.delivered > 0)
    window_.reduce(news.delivered, in_flight(), news.advances && !has_lost);
  // The SYN was lost more than once (RFC 6928).
  else if (opens && timeouts > 1)
    window_.set(1);
  else if (news.advances && !opens)
    window_.grow(news.delivered, used_);
  const bool waits_for_reordering = timer_ == Timer::reordering && next_ != reordering;
  if (news.advances && !waits_for_reordering && !schedule_probe(now, now + round_trip_.timeout()))
    restart_timeout(now);
  return news.advances;
}

/// Removes the segments that `packet` acknowledges cumulatively. If one of them was retransmitted, its send
/// time is ambiguous, so only the echoed timestamp can give a round-trip sample.
TcpRecovery::News TcpRecovery::take_acknowledged(const Packet& packet, Tick now) {
  News news;
  bool has_resent = false;
  for (; !segments_.empty() && segments_.front().end() <= packet.acknowledged; segments_.pop_front()) {
    Segment& segment = segments_.front();
    set_lost(segment, false);
    selected_ -= segment.is_selected ? 1 : 0;
    news.advances = true;
    has_resent |= segment.is_resent;
    bytes_ -= segment.bytes.size();
    timeouts_ = 0;
    if (segment.is_selected) continue;
    news.sent = std::min(news.sent, segment.sent);
    ++news.delivered;
    note_arrival(segment, now);
  }
  if (has_resent) news.sent = kNever;
  return news;
}

void TcpRecovery::take_selected(const Packet& packet, Tick now, News& news) {
  auto range = packet.selected.begin();
  for (Segment& segment : segments_) {
    while (range != packet.selected.end() && range->second < segment.end()) ++range;
    if (range == packet.selected.end()) return;
    if (range->first > segment.sequence || std::exchange(segment.is_selected, true)) continue;
    ++selected_;
    set_lost(segment, false);
    if (!segment.is_resent) news.sent = std::min(news.sent, segment.sent);
    ++news.delivered;
    note_arrival(segment, now);
  }
}

/// Updates the RACK state for a delivered segment. An acknowledgement that comes too soon after a
/// retransmission is for the original, and is ignored.
void TcpRecovery::note_arrival(const Segment& segment, Tick now) {
  if (segment.order < arrived_ || (segment.is_resent && now - segment.sent < round_trip_.shortest())) return;
  arrived_ = segment.order;
  time_of_arrived_ = now - segment.sent;
}

/// Ends an outstanding tail loss probe. A retransmitted probe has repaired a real loss, which shrinks the
/// window, unless the peer received the segment twice.
void TcpRecovery::process_probe_ack(const Packet& packet, const News& news) {
  if (probe_end_ == 0 || packet.acknowledged < probe_end_) return;
  const bool is_repeated = !news.advances && packet.bytes.empty() && packet.selected.empty();
  if (!has_probed_by_resending_ || packet.reports_duplicate || is_repeated) {
    probe_end_ = 0;
  } else if (packet.acknowledged > probe_end_) {
    probe_end_ = 0;
    window_.note_loss();
    window_.end_reduction();
  }
}

/// Ends the recovery episode once its data is acknowledged. Also undoes the window reduction if the episode
/// was spurious: the original segment arrived (RFC 3522), or every retransmission was a duplicate (RFC 3708).
void TcpRecovery::end_episode(const Packet& packet, const News& news) {
  const bool is_over = packet.acknowledged >= episode_end_;
  if (state_ == State::recovery && is_over) window_.end_reduction();
  if (is_over) state_ = State::open;
  needed_resends_ -= packet.reports_duplicate ? 1 : 0;
  if (first_resent_ == kNever || state_ == State::recovery ||
      (needed_resends_ > 0 && (!news.advances || packet.echo >= first_resent_)))
    return;
  window_.undo();
  first_resent_ = kNever;
  state_ = State::open;
  for (Segment& segment : segments_) set_lost(segment, false);
}

/// RACK loss detection. A segment is lost if a later one has arrived, and it has been in flight for as long
/// as that one took, plus a reordering window. Returns whether any segment was newly marked as lost.
bool TcpRecovery::find_losses(Tick now) {
  if (segments_.empty() || (state_ == State::open && segments_.front().order > arrived_ && selected_ == 0))
    return false;
  const bool is_sure = state_ != State::open || selected_ >= kDuplicateThreshold;
  const Duration reorder_wait = time_of_arrived_ + (is_sure ? 0 : round_trip_.shortest() / 4);
  bool has_found = false;
  Tick latest = now;
  for (Segment& segment : segments_) {
    if (segment.is_selected || segment.is_lost || segment.order > arrived_) continue;
    set_lost(segment, segment.sent + reorder_wait <= now);
    has_found |= segment.is_lost;
    latest = std::max(latest, segment.sent + reorder_wait);
  }
  if (latest > now) set_timer(Timer::reordering, latest + kMinTimer);
  if (has_found && state_ == State::open) begin_episode(State::recovery);
  return has_found;
}

void TcpRecovery::begin_episode(State state) {
  if (state_ == State::open || (state_ == State::loss && timeouts_ == 0)) {
    window_.note_loss();
    first_resent_ = kNever;
    needed_resends_ = 0;
  }
  state_ = state;
  episode_end_ = end_;
  probe_end_ = 0;
}

// ---- The loss timer.

void TcpRecovery::set_timer(Timer timer, Tick at) {
  timer_ = timer;
  next_ = at;
}

/// Restarts the retransmission timeout. Time that was spent on the probe or reordering timer counts towards
/// it.
void TcpRecovery::restart_timeout(Tick now) {
  if (segments_.empty()) return set_timer(Timer::timeout, kNever);
  const Tick since = timer_ == Timer::timeout ? now : segments_.front().sent;
  set_timer(Timer::timeout, std::max(since + round_trip_.timeout(), now + kMinTimer));
}

/// Schedules a tail loss probe, no later than `timeout`, and returns whether it did. With a single segment in
/// flight, it allows for a delayed acknowledgement.
bool TcpRecovery::schedule_probe(Tick now, Tick timeout) {
  if (segments_.empty() || segments_.front().syn || state_ != State::open || selected_ > 0) return false;
  const Tick at =
      now + 2 * round_trip_.smoothed() + (segments_.size() == 1 ? RoundTrip::kMinTimeout : kMinTimer);
  set_timer(Timer::probe, timeout > now ? std::min(at, timeout) : at);
  return true;
}

void TcpRecovery::end_reordering(Tick now) {
  const bool was_open = state_ == State::open;
  if (find_losses(now) && was_open) window_.reduce(1, in_flight(), false);
  restart_timeout(now);
}

const Segment* TcpRecovery::probe(Segment* fresh, Tick now) {
  const Segment* sent = nullptr;
  if (may_probe()) {
    sent = fresh != nullptr ? &send_new(std::move(*fresh), now) : &resend(segments_.size() - 1, now);
    has_probed_by_resending_ = fresh == nullptr;
    probe_end_ = end_;
  }
  set_timer(Timer::timeout, now + round_trip_.timeout());
  return sent;
}

const Segment& TcpRecovery::time_out(Tick now, bool backs_off) {
  if (!segments_.front().syn) {
    begin_episode(State::loss);
    for (Segment& segment : segments_)
      if (!segment.is_selected && segment.sent + time_of_arrived_ <= now) set_lost(segment, true);
    set_lost(segments_.front(), !segments_.front().is_selected);
    window_.set(in_flight() + 1);
  }
  ++timeouts_;
  if (backs_off) round_trip_.back_off();
  set_timer(Timer::timeout, now + round_trip_.timeout());
  return resend(0, now);
}

}  // namespace hearsay::host::net
