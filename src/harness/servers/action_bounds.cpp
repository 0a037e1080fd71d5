#include "harness/servers/action_bounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.hpp"

namespace hearsay::harness {

using Verdict = history::BoundAction::Status;

ActionBounds::ActionBounds(const Cluster& cluster, Requests& requests, history::History& history,
                           const faults::FaultLayer& faults, std::function<bool()> is_correct)
    : cluster_(cluster),
      requests_(requests),
      history_(history),
      faults_(faults),
      is_correct_(std::move(is_correct)) {}

/// When a new action is sent, this marks the actions that are still being timed as overlapped, if they belong
/// to another step. One step may send its action to several nodes at the same instant, which is not an
/// overlap. A later repetition of the same step is an overlap only if the action sets `calm`, the fault-free
/// time that must precede it.
void ActionBounds::observe(const history::HistoryEvent& record) {
  if (!history_.has_begun()) return;
  const auto* const change = std::get_if<history::NodeChange>(&record);
  if (change != nullptr && change->what == history::NodeChange::Type::asked) {
    for (auto& [number, timed] : timed_)
      timed.overlaps |=
          timed.by != change->by || (timed.request->fault_free_time && timed.asked < change->at);
    if (change->at > last_action_at_) previous_action_at_ = std::exchange(last_action_at_, change->at);
  } else if (change != nullptr || std::holds_alternative<history::OpenFaults>(record)) {
    give_up("a fault acted meanwhile");
  }
  if (const auto* round = std::get_if<history::Round>(&record); round != nullptr && !round->is_settling) {
    round_began_ = now();
    give_up("the recovery period ended before its bound");
  }
  if (history::enters(record, history::Phase::end)) give_up("the run was over before its bound");
}

void ActionBounds::give_up(const std::string& why) {
  while (!timed_.empty()) end(timed_.begin()->first, Verdict::not_evaluated, why);
}

/// Polls whether the cluster is correct. An action with the key `calm` needs that, since its bound applies
/// only if the cluster has been correct and fault-free for that long. Polling is expensive, so it happens at
/// most twice a second, and not during a recovery period.
void ActionBounds::observe_fault_free_time() {
  if (!history_.watches_fault_free() || history_.is_waiting() || last_polled_at_ > now() - kSecond / 2)
    return;
  last_polled_at_ = now();
  if (!is_correct_()) wrong_at_ = now();
}

/// Returns why the bound of an action that is sent now cannot be evaluated, or nothing if it can. The start
/// of a round counts as a disturbance, like a fault.
std::optional<std::string> ActionBounds::why_not_evaluated(const scenario::RequestSpec& request) const {
  const history::Disturbances& steps = history_.disturbances();
  const Duration fault_free_time = request.fault_free_time.value_or(scenario::kFaultFreeTimeBeforeAction);
  const Tick last =
      std::max({round_began_, request.fault_free_time ? previous_action_at_ : kBeforeAllTime,
                steps.last_change([this](FaultId step) { return step != faults_.acting_fault(); })});
  if (request.fault_free_time > now())
    return fmt::format("the run had lasted less than {}", format_duration(fault_free_time));
  if (last == kBeforeAllTime) return std::nullopt;
  if (steps.has_open_window() || (request.fault_free_time && steps.fault_free_since() == kNever) ||
      last > now() - fault_free_time)
    return fmt::format("a fault had acted less than {} before", format_duration(fault_free_time));
  if (!is_correct_() || (request.fault_free_time && wrong_at_ > now() - fault_free_time))
    return "the cluster had not settled";
  return std::nullopt;
}

Requests::Done ActionBounds::begin(NodeId node, std::string_view name, const scenario::RequestSpec& request,
                                   const Cluster::Details& details) {
  const std::uint64_t number = ++count_;
  if (request.within > 0) {
    Timed timed = {node, name, &request, details, faults_.acting_fault(), now()};
    timed.overlaps = std::ranges::any_of(timed_, [](const auto& each) { return each.second.overlaps; });
    timed_.emplace(number, timed);
    if (details.target && name != scenario::kRemove && !history_.is_up(*details.target))
      end(number, Verdict::not_evaluated, "its target was down");
    else if (std::optional<std::string> why = timed.overlaps ? std::nullopt : why_not_evaluated(request))
      end(number, Verdict::not_evaluated, std::move(*why));
  }
  return [this, number](const std::string& failure) { take_response(number, failure); };
}

/// Handles the response to the timed action `number` or, once that has succeeded, to a poll for its effect.
/// `failure` is empty on success.
void ActionBounds::take_response(std::uint64_t number, const std::string& failure) {
  const auto found = timed_.find(number);
  if (found == timed_.end()) return;
  Timed& timed = found->second;
  if (failure.empty() && (timed.has_succeeded || !timed.request->effect))
    return end(number, Verdict::in_time, "");
  if (!failure.empty() && !timed.has_succeeded) return end(number, Verdict::late, failure);
  timed.has_succeeded = true;
  if (!failure.empty()) timed.why = failure;
  if (failure.empty() || now() < timed.deadline())
    timed.next_poll =
        std::min(now() + (failure.empty() ? 0 : timed.request->effect->every), timed.deadline());
}

/// A response exactly at the deadline is in time, so the timeout fires one tick later.
Tick ActionBounds::next() const {
  Tick next = kNever;
  for (const auto& [number, timed] : timed_)
    next = std::min(next, cluster_.began() + std::min(timed.next_poll, timed.deadline() + 1));
  return next;
}

void ActionBounds::work() {
  observe_fault_free_time();
  for (auto each = timed_.begin(); each != timed_.end();) {
    auto& [number, timed] = *each++;
    if (now() > timed.deadline()) {
      end(number, timed.has_succeeded ? Verdict::without_effect : Verdict::late, timed.why);
    } else if (timed.next_poll <= now()) {
      // A poll may be blocking until the effect occurs, or may be stuck. So it stays open until the deadline,
      // and another one starts after `Requests::kTimeout`.
      const Duration left = timed.deadline() - now();
      timed.next_poll = left >= Requests::kTimeout ? now() + Requests::kTimeout : kNever;
      requests_.send_command(
          "effect", *timed.request->effect, timed.node, timed.details,
          std::max(left, std::min(Requests::kTimeout, timed.request->within)),
          [this, own = number](const std::string& failure) { take_response(own, failure); });
    }
  }
}

void ActionBounds::end(std::uint64_t number, Verdict is, std::string why) {
  const auto timed = timed_.extract(number);
  if (is != Verdict::in_time &&
      history_.filter_errors().has(timed.mapped().has_succeeded ? "effect" : timed.mapped().name,
                                   timed.mapped().node))
    is = Verdict::not_evaluated;
  history_.add(history::BoundAction{timed.mapped().asked, timed.mapped().node, timed.mapped().name, is,
                                    std::move(why), timed.mapped().overlaps});
}

}  // namespace hearsay::harness
