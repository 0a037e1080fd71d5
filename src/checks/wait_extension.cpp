#include "checks/wait_extension.hpp"

#include <algorithm>

namespace hearsay::checks {
namespace {

constexpr Duration kMinWait = 75 * kSecond;  // A node may sync only once a minute.
constexpr Duration kFullWait = 300 * kSecond;
// The longest wait that is granted only because it is cheap.
constexpr Duration kCheapWait = 3'600 * kSecond;
constexpr Duration kMaxWait = 3 * kCheapWait;
constexpr std::uint64_t kCheapWork = 8'000;
// The work that waiting may add. For a Python program, it takes a few seconds of real time.
constexpr std::uint64_t kMaxExtensionWork = 80'000;

}  // namespace

Duration longest_extension_for(const std::vector<scenario::Fault>& faults) {
  const auto forgets = [](const scenario::Fault& fault) { return fault.traits().forgets_connections; };
  return std::ranges::any_of(faults, forgets) ? 600 * kSecond : kMaxWait;
}

WaitExtension::WaitExtension(Duration busy, const State& first, Duration needed, Duration longest)
    : busy_(busy),
      first_(first.recovery_period),
      min_(std::min(3 * needed, kMaxWait)),
      longest_(longest),
      budget_(kMaxExtensionWork + 2 * first.work),
      last_(first),
      overtime_{first_, first_} {
  const auto times = static_cast<std::uint64_t>((busy_ + min_) / std::max(busy_ + first_, kSecond));
  if (min_ > first_) budget_ = std::max(budget_, 2 * (times + 1) * first.work);
}

/// Returns the recovery period that `work` is enough for, at the rate of work so far.
Duration WaitExtension::affordable_period(std::uint64_t work) const {
  const auto busy = static_cast<double>(busy_);
  const double share =
      static_cast<double>(work) / static_cast<double>(std::max<std::uint64_t>(last_.work, 1));
  const double recovery_period = share * (busy + static_cast<double>(last_.recovery_period)) - busy;
  return static_cast<Duration>(std::min<double>(recovery_period, kMaxWait));
}

std::optional<Duration> WaitExtension::next() const {
  if (last_.violations == 0) return {};
  const Duration now = last_.recovery_period;
  // A node that backs off may wait several times as long as the faults lasted.
  const Duration full = std::max({kFullWait, 3 * busy_, 3 * first_});
  const Duration wanted = std::max(
      {full, overtime_.is_progressing ? 3 * now : 0, std::min(kCheapWait, affordable_period(kCheapWork))});
  Duration recovery_period =
      std::max(min_, std::min({wanted, longest_, affordable_period(budget_ * 9 / 10)}));
  if (now == first_) recovery_period = std::max({recovery_period, kMinWait, 2 * now});
  const bool completes = now < min_ || (now < full && recovery_period >= full);
  const Duration unit = (recovery_period > 120 * kSecond ? 60 : 15) * kSecond;
  recovery_period = (recovery_period + unit - 1) / unit * unit;
  return recovery_period >= 2 * now || completes ? std::optional(recovery_period) : std::nullopt;
}

void WaitExtension::note(const State& state) {
  overtime_.is_progressing = state.violations < last_.violations;
  overtime_.has_progress |= overtime_.is_progressing;
  overtime_.recovery_period = state.recovery_period;
  if (state.violations > 0) overtime_.too_short = state.recovery_period;
  last_ = state;
}

}  // namespace hearsay::checks
