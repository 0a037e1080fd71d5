#include "programs/servers/action_bounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.hpp"

namespace hearsay::programs {

using Verdict = history::BoundAction::Is;

ActionBounds::ActionBounds(const Cluster& cluster, Requests& requests, history::History& history,
                           const faults::Layer& faults, std::function<bool()> is_right)
    : cluster_(cluster),
      requests_(requests),
      history_(history),
      faults_(faults),
      is_right_(std::move(is_right)) {}

/// A new round has none of the earlier faults in force, so its beginning stands for their end.
void ActionBounds::observe(const history::Record& record) {
  if (!history_.has_begun()) return;
  if (const auto* change = std::get_if<history::NodeChange>(&record))
    disturb(change->what == history::NodeChange::What::asked ? change->by : kGoesOn);
  if (const auto* round = std::get_if<history::Round>(&record); round != nullptr && !round->is_settling)
    disturb(kGoesOn);
}

/// One step may tell an action to several nodes, or again and again. That does not disturb itself.
void ActionBounds::disturb(Fate by) {
  disturbed_[by] = now();
  for (auto each = timed_.begin(); each != timed_.end();)
    if (const auto& [number, timed] = *each++; timed.by != by)
      end(number, Verdict::not_judged, "a fault acted meanwhile");
}

/// Empty if an action that is told now can be judged.
std::string ActionBounds::why_not_judged() const {
  Tick last = faults_.last_open(now());
  for (const auto& [by, at] : disturbed_)
    if (by != faults_.acting()) last = std::max(last, at);
  if (last == kEver) return "";
  if (last > now() - scenario::kCalmBeforeAction)
    return fmt::format("a fault had acted less than {} before", format_duration(scenario::kCalmBeforeAction));
  return is_right_() ? "" : "the cluster had not settled";
}

Requests::Done ActionBounds::begin(NodeId node, std::string_view name, const scenario::Ask& ask,
                                   const Cluster::Details& details) {
  const std::uint64_t number = ++count_;
  if (ask.within > 0) {
    timed_.emplace(number, Timed{node, name, &ask, details, faults_.acting(), now()});
    if (details.target && name != scenario::kRemove && !history_.is_up(*details.target))
      end(number, Verdict::not_judged, "its target was down");
    else if (std::string why = why_not_judged(); !why.empty())
      end(number, Verdict::not_judged, std::move(why));
  }
  return [this, number](const std::string& failure) { take_answer(number, failure); };
}

/// Takes the answer to an action, or then to a request for its effect.
void ActionBounds::take_answer(std::uint64_t number, const std::string& failure) {
  const auto found = timed_.find(number);
  if (found == timed_.end()) return;
  Timed& timed = found->second;
  if (failure.empty() && (timed.has_succeeded || !timed.ask->effect))
    return end(number, Verdict::in_time, "");
  if (!failure.empty() && !timed.has_succeeded) return end(number, Verdict::late, failure);
  timed.has_succeeded = true;
  if (!failure.empty()) timed.why = failure;
  if (failure.empty() || now() < timed.deadline())
    timed.next_look = std::min(now() + (failure.empty() ? 0 : timed.ask->effect->every), timed.deadline());
}

/// An answer at the deadline is in time, so the wait ends one tick later.
Tick ActionBounds::next() const {
  Tick next = kNever;
  for (const auto& [number, timed] : timed_)
    next = std::min(next, cluster_.began() + std::min(timed.next_look, timed.deadline() + 1));
  return next;
}

void ActionBounds::work() {
  for (auto each = timed_.begin(); each != timed_.end();) {
    auto& [number, timed] = *each++;
    if (faults_.last_open(now()) >= timed.asked) {
      end(number, Verdict::not_judged, "a fault acted meanwhile");
    } else if (now() > timed.deadline()) {
      end(number, timed.has_succeeded ? Verdict::without_effect : Verdict::late, timed.why);
    } else if (timed.next_look <= now()) {
      timed.next_look = kNever;
      requests_.tell("effect", *timed.ask->effect, timed.node, timed.details,
                     std::min(Requests::kTimeout, timed.ask->within),
                     [this, own = number](const std::string& failure) { take_answer(own, failure); });
    }
  }
}

void ActionBounds::end(std::uint64_t number, Verdict is, std::string why) {
  const auto timed = timed_.extract(number);
  history_.add(history::BoundAction{timed.mapped().asked, timed.mapped().node, timed.mapped().name, is,
                                    std::move(why)});
}

}  // namespace hearsay::programs
