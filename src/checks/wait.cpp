#include "checks/wait.hpp"

#include <algorithm>
#include <utility>

#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"

namespace hearsay::checks {

bool has_what_it_wants(const scenario::RunLimits& limits, const EvaluatedFindings& evaluated_findings) {
  return limits.ends_at_failure &&
         std::ranges::any_of(evaluated_findings.all, [&](const EvaluatedFinding& each) {
           return limits.wanted.empty()
                      ? each.status == FindingStatus::fails &&
                            !limits.seen.contains(signature_of(each.finding))
                      : each.status <= FindingStatus::known && has_signature(each.finding, limits.wanted);
         });
}

bool RecoveryWait::is_due(Duration waited) const {
  const bool has_settled = is_correct_for(kShortStabilityWindow);
  const Duration pause = correct_since_ == kNever || extension_ ? waited_ / 8 : has_settled ? waited_ / 4 : 0;
  return waited > waited_ && waited >= std::min(recovery_period_, waited_ + pause);
}

void RecoveryWait::take_sample(Duration waited, const OpenProblems& open, bool is_busy, std::uint64_t work) {
  waited_ = waited;
  const bool is_correct = !is_busy && open.failures.empty();
  if (!is_correct) wrong_at_ = waited;
  correct_since_ = is_correct ? std::min(correct_since_, waited) : kNever;
  follow(open.failures);
  if (waited >= recovery_period_ && limits_.may_extend_wait) extend(open, work);
}

/// Tracks how long each failure has lasted, and whether the failures that earlier runs have also shown have
/// lasted long enough to count as reproduced.
void RecoveryWait::follow(const std::vector<EvaluatedFinding>& failures) {
  std::map<std::string, Duration> since;
  std::size_t repeated = 0;
  repeats_wanted_ = false;
  for (const EvaluatedFinding& each : failures) {
    const auto [own, is_first] = since.try_emplace(stem_of(each.finding), waited_);
    if (!is_first) continue;
    if (const auto earlier = open_since_.extract(own->first)) own->second = earlier.mapped();
    if (limits_.time_to_count(signature_of(each.finding)).value_or(kNever) > waited_ - own->second) continue;
    ++repeated;
    repeats_wanted_ |= has_signature(each.finding, limits_.wanted);
  }
  for (const auto& [stem, began] : std::exchange(open_since_, std::move(since)))
    recovered_after_[stem] = waited_;
  repeats_all_ = repeated > 0 && repeated == open_since_.size();
}

/// Extends the recovery period if new failures remain, unless the run already has a failure that waiting
/// cannot fix.
void RecoveryWait::extend(const OpenProblems& open, std::uint64_t work) {
  WaitExtension::State state = {recovery_period_, work, 0};
  for (const EvaluatedFinding& each : open.failures)
    if (each.status == FindingStatus::fails && !limits_.seen.contains(signature_of(each.finding)))
      state.violations += std::max<std::uint64_t>(each.finding.missing, 1);
  if (extension_)
    extension_->note(state);
  else if (state.violations > 0 && !open.has_lasting_failure)
    extension_.emplace(busy_, state, limits_.longest_wait, longest_extension_);
  else
    return;
  const std::optional<Duration> longer = extension_->next();
  recovery_period_ = longer.value_or(recovery_period_);
  is_outlasted_ = !longer && state.violations > 0;
}

void RecoveryWait::report(metrics::RecoveryWaits& waits) const {
  if (is_outlasted_) waits.outlasted = extension_.value().overtime();
  if (correct_since_ == kNever) return;
  for (const auto& [stem, after] : recovered_after_)
    waits.recovered_after[stem] = std::max(waits.recovered_after[stem], after);
  constexpr Duration kUnit = 5 * kSecond;
  const metrics::ExtendedWait needed = {(correct_since_ + kShortStabilityWindow + kUnit - 1) / kUnit * kUnit,
                                        wrong_at_ / kUnit * kUnit, true};
  if (extension_ && (!waits.needed || needed.recovery_period > waits.needed->recovery_period))
    waits.needed = needed;
}

}  // namespace hearsay::checks
