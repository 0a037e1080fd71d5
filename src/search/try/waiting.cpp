#include "search/try/waiting.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace hearsay::questions {
namespace {

constexpr Duration kLeastWait = 75 * kSecond;  // a node may sync once a minute
constexpr Duration kFullWait = 300 * kSecond;
constexpr Duration kCheapWait = 3'600 * kSecond;  // at most
constexpr Duration kMostWait = 3 * kCheapWait;
constexpr std::uint64_t kCheapWork = 8'000;

class Waiting {
 public:
  Waiting(runner::Runner& runner, const Subject& subject, const Row& row, TestResult failed,
          std::uint64_t budget)
      : runner_(runner),
        subject_(subject),
        row_(row),
        first_(row.quiet()),
        waited_{Waited::End::fails, first_, first_, false, std::move(failed)} {
    if (!subject.server()) row_.test.is_timed = false;
    row_.test.budget = budget + 2 * last().work;
  }

  Waited run() {
    if (lacking() == 0) return std::move(waited_);
    bool is_progressing = false;
    while (const std::optional<Duration> quiet = next_quiet(is_progressing)) {
      std::optional<TestResult> result = run_with(*quiet);
      if (!result) break;
      is_progressing = result->lacking() < lacking();
      waited_.has_progress |= is_progressing;
      waited_.result = *std::move(result);
      waited_.quiet = *quiet;
      if (lacking() == 0) return agreed();
      waited_.too_short = *quiet;
    }
    if (is_progressing || waited_.quiet == first_ || runner_.interrupted())
      waited_.end = Waited::End::unknown;
    return std::move(waited_);
  }

 private:
  const measure::Programs& last() const { return waited_.result.found(); }
  std::uint64_t lacking() const { return waited_.result.lacking(); }

  /// The quiet time that `work` steps pay for, at the pace of the last run.
  Duration paid_by(std::uint64_t work) const {
    const auto busy = static_cast<double>(row_.busy_until());
    const double share =
        static_cast<double>(work) / static_cast<double>(std::max<std::uint64_t>(last().work, 1));
    const double quiet = share * (busy + static_cast<double>(waited_.quiet)) - busy;
    return static_cast<Duration>(std::min<double>(quiet, kMostWait));
  }

  /// Nothing if a longer wait is not needed, or too dear.
  std::optional<Duration> next_quiet(bool is_progressing) const {
    const Duration now = waited_.quiet;
    // A node that backs off may wait some times as long as the faults lasted.
    const Duration full = std::max({kFullWait, 3 * row_.busy_until(), 3 * first_});
    const Duration wanted =
        std::max({full, is_progressing ? 3 * now : 0, std::min(kCheapWait, paid_by(kCheapWork))});
    Duration quiet = std::min(wanted, paid_by(row_.test.budget.value_or(0) * 9 / 10));
    if (now == first_) quiet = std::max({quiet, kLeastWait, 2 * now});
    const bool completes = now < full && quiet >= full;
    const Duration unit = (quiet > 120 * kSecond ? 60 : 15) * kSecond;
    quiet = (quiet + unit - 1) / unit * unit;
    return quiet >= 2 * now || completes ? std::optional(quiet) : std::nullopt;
  }

  /// Nothing if the run was cut short.
  std::optional<TestResult> run_with(Duration quiet) {
    row_.test.quiet = quiet;
    std::optional<TestResult> result = run_row(runner_, subject_, row_);
    if (!result || result->found().cut_short) return {};
    ++waited_.runs;
    return result;
  }

  /// Finds out how long it takes, within a factor of two.
  Waited agreed() {
    waited_.end = Waited::End::agrees;
    while (!waited_.result.fails() && 2 * waited_.too_short < waited_.quiet) {
      const Duration quiet = 2 * waited_.too_short;
      const std::optional<TestResult> result = run_with(quiet);
      if (!result) break;
      (result->lacking() > 0 ? waited_.too_short : waited_.quiet) = quiet;
    }
    return std::move(waited_);
  }

  runner::Runner& runner_;
  const Subject& subject_;
  Row row_;
  Duration first_;  // the quiet time of the run that failed
  Waited waited_;
};

}  // namespace

std::optional<TestResult> run_row(runner::Runner& runner, const Subject& subject, const Row& row) {
  runner::Watch watch;
  const runner::Runs run = runner.run({scenario_of(row, subject)}, watch);
  const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
  return outcome == nullptr ? std::nullopt : std::optional(TestResult(row, subject, *outcome));
}

Waited wait_longer(runner::Runner& runner, const Subject& subject, const Row& row, TestResult failed,
                   std::uint64_t budget) {
  return Waiting(runner, subject, row, std::move(failed), budget).run();
}

}  // namespace hearsay::questions
