#pragma once

// Judges what was measured: pass, fail or inconclusive.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::verdict {

/// In order of rank: the worst of several verdicts is the smallest.
enum class Verdict { fail, inconclusive, pass };

/// The one of three words that belongs to the verdict.
inline std::string_view word_for(Verdict verdict, std::string_view pass, std::string_view fail,
                                 std::string_view inconclusive) {
  return verdict == Verdict::pass ? pass : verdict == Verdict::fail ? fail : inconclusive;
}

std::string_view to_string(Verdict verdict);

using scenario::CompareOp;
using scenario::Condition;
using scenario::MetricId;

/// One expectation, judged.
struct ExpectationResult {
  std::string that;
  std::optional<double> observed;  ///< in the unit of the JSON (rates 0..1, latencies in ms); nothing if not
                                   ///< observed, or infinite
  std::optional<Interval> interval;  ///< of commit_rate. For a pass, it is the one-sided one that decided
  Verdict verdict = Verdict::inconclusive;
  std::string why;          ///< one sentence for people; if inconclusive, it says what would decide it
  std::string during = {};  ///< the phase it is about; empty: all of the run
  scenario::Severity severity = scenario::Severity::fail;  ///< a warning does not affect the verdict
  bool is_waived = false;            ///< it was not judged, but nobody asked for it, so it lets the run pass
  std::string obstacle = {};         ///< Why no run showed the metric. It is empty if one did.
  std::uint64_t runs_to_decide = 0;  ///< About so many runs in all would decide a rate. 0: no number would.
  bool is_infinite = false;          ///< `observed` is missing because it is infinite.
  bool has_gaps = false;  ///< It passes, but something was tolerated or not checked. `why` says how much.
  bool is_unobserved = false;  ///< Not one of the runs showed the metric.
};

/// The verdict on one result.
struct ScenarioResult {
  Verdict verdict = Verdict::pass;
  std::vector<ExpectationResult> expectations;
  std::vector<std::string> reasons;  ///< why the verdict is at best inconclusive, whatever the expectations
                                     ///< say: an interruption, no version to judge, faults without a hit
  std::vector<std::string> bugs;     ///< findings that only a bug in Hearsay explains; then the verdict is at
                                     ///< best inconclusive, and the exit code says "bug"
  std::map<std::size_t, std::string>
      missed_faults;  ///< For each reason about a fault without a hit, its name.

  /// A sentence for each written expectation that may fail the result, and that no run has judged. A
  /// comparison passes an undecided expectation, but not these.
  std::vector<std::string> unevaluated = {};
};

/// The probability that a command fails although all rates are good.
inline constexpr double kWrongFail = 1.0 / 1'000;

/// How many of the expectations are on rates, and need statistics.
std::size_t count_rates(const scenario::Scenario& scenario);

/// Whether `outcome` decides every expectation of `scenario` on a rate: pass or fail. `rates`: how many rates
/// the command judges in all.
bool rates_decided(const scenario::Scenario& scenario, const metrics::Outcome& outcome, std::size_t rates);

/// Returns about how many runs in all would give `outcome` a verdict: a failure of one rate, or a pass of
/// all. Returns 0 if it has a verdict, or if `max` runs would not give it one.
std::uint64_t runs_for_verdict(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                               std::size_t rates, std::uint64_t max);

/// The confidence interval that a result shows for its commit rate.
struct ShownInterval {
  Interval limits;
  double confidence;
  bool is_one_sided = false;
};

/// If a bound on a rate has passed, this is the interval that proves it. Otherwise it is a two-sided one.
ShownInterval interval_of_commit_rate(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                      const ScenarioResult& evaluation);

/// What one run shows for each expectation that is not on a rate. Call it for each run before runs are
/// merged.
std::vector<metrics::RunValue> run_values_of(const scenario::Scenario& scenario, const metrics::Outcome& run);

/// For each run, 1 if the expectation held, else 0. Nothing if the expectation is on a rate, or if the
/// outcome has no facts of single runs. `min` is the lowest verdict that counts as held.
std::optional<std::vector<std::uint64_t>> runs_that_hold(const scenario::Scenario& scenario,
                                                         std::size_t expectation,
                                                         const metrics::Outcome& outcome,
                                                         Verdict min = Verdict::pass);

/// Judges `outcome` by the expectations of `scenario` and its faults' evidence. `rates`: how many rates the
/// command judges in all.
ScenarioResult evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                        std::size_t rates = 1);

}  // namespace hearsay::verdict
