#include "http_nodes/clock.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::http_nodes {

Tick ScenarioClock::advance(Tick wall, Tick oldest_due) {
  const Tick unhindered = now_ + wall - std::exchange(wall_, wall);
  now_ = oldest_due == kNever ? unhindered : std::clamp(oldest_due + kSlack, now_, unhindered);
  if (now_ == unhindered) return now_;
  if (stops_.empty() || stops_.back().at != now_) stops_.push_back({now_, waited_});
  while (stops_.front().at < now_ - kSlack) stops_.pop_front();
  waited_ += unhindered - now_;
  to_make_up_ = std::min(to_make_up_ + unhindered - now_, kMaxMakeUp);
  return now_;
}

void ScenarioClock::skip_to(Tick at) { now_ = std::max(now_, at); }

void ScenarioClock::make_up_for_wait(Tick idle_until) {
  const Duration skipped = std::clamp<Duration>(idle_until - now_, 0, to_make_up_);
  now_ += skipped;
  caught_up_ += skipped;
  to_make_up_ -= skipped;
}

Duration ScenarioClock::lag(Tick due) const {
  const auto first = std::ranges::upper_bound(stops_, due, {}, &Stop::at);
  return now_ - due + (first == stops_.end() ? 0 : waited_ - first->waited_before);
}

}  // namespace hearsay::http_nodes
