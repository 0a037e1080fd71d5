#pragma once

// Evaluates a measured outcome against the expectations of its scenario. The verdict is pass, fail or
// inconclusive. README.md has an overview of the module.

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

/// The values are ordered from worst to best, so `std::min` combines verdicts.
enum class Verdict { fail, inconclusive, pass };

/// Returns `pass`, `fail` or `inconclusive`, whichever matches `verdict`.
inline std::string_view word_for(Verdict verdict, std::string_view pass, std::string_view fail,
                                 std::string_view inconclusive) {
  return verdict == Verdict::pass ? pass : verdict == Verdict::fail ? fail : inconclusive;
}

std::string_view to_string(Verdict verdict);

using scenario::CompareOp;
using scenario::Condition;
using scenario::MetricId;

/// The evaluation of one expectation.
struct ExpectationResult {
  /// The text of the expectation, such as "commit_rate >= 99%".
  std::string that;
  /// The observed value, in the unit of the JSON report (rates from 0 to 1, latencies in ms). Empty if the
  /// metric was not observed, or is infinite.
  std::optional<double> observed;
  /// The confidence interval, for `commit_rate` only. For a pass, it is the one-sided interval that decided.
  std::optional<Interval> interval;
  Verdict verdict = Verdict::inconclusive;
  /// A one-sentence explanation for the user. If the verdict is inconclusive, it says what would decide it.
  std::string why;
  std::string during = {};  ///< The phase to which the expectation applies; empty for the whole run.
  /// With `warn`, the expectation does not affect the scenario's verdict.
  scenario::Severity severity = scenario::Severity::fail;
  /// Whether the expectation passes without evidence: it is optional and its metric was not observed, its
  /// check does not apply, or its violations were tolerated.
  bool is_waived = false;
  std::string obstacle = {};  ///< Why the metric was not observed; empty if it was.
  /// For an inconclusive rate, the estimated total of runs that would decide it; 0 if no number would.
  std::uint64_t runs_to_decide = 0;
  bool is_infinite = false;  ///< Whether `observed` is empty because the value is infinite.
  /// Whether the expectation passes although something was tolerated or not checked. `why` says how much.
  bool has_gaps = false;
  bool is_unobserved = false;  ///< Whether none of the runs observed the metric.
};

/// The evaluation of one scenario's outcome, over all of its runs.
struct ScenarioResult {
  Verdict verdict = Verdict::pass;
  std::vector<ExpectationResult> expectations;
  /// The reasons why the verdict is at best inconclusive, even if all expectations hold: for example an
  /// interruption, no version to evaluate, or a fault that never hit.
  std::vector<std::string> reasons;
  /// Observations that only a bug in Hearsay explains. They make the verdict at best inconclusive, and the
  /// exit code 70.
  std::vector<std::string> bugs;
  /// The names of the faults that never hit, by the index of their entry in `reasons`.
  std::map<std::size_t, std::string> missed_faults;

  /// One sentence for each expectation that the user requested, that has the severity `fail`, and whose
  /// metric no run observed. These make the commands `check` and `compare` inconclusive, which ignore other
  /// inconclusive expectations.
  std::vector<std::string> unevaluated = {};
};

/// The highest probability that a command fails although all true rates meet their bounds. It is divided
/// evenly among the command's expectations on rates (a Bonferroni correction).
inline constexpr double kWrongFail = 1.0 / 1'000;

/// Returns the number of expectations that need a statistical test: those on rates, unless `run.bounds` is
/// "measured".
std::size_t count_rates(const scenario::Scenario& scenario);

/// Whether every expectation of `scenario` on a rate has the verdict pass or fail. `rates` is as for
/// `evaluate`.
bool rates_decided(const scenario::Scenario& scenario, const metrics::Outcome& outcome, std::size_t rates);

/// Estimates the total number of runs that would give `outcome` a verdict, either because one rate fails or
/// because all pass. Returns 0 if it already has a verdict, or if `max` runs would not give it one.
std::uint64_t runs_for_verdict(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                               std::size_t rates, std::uint64_t max);

/// The confidence interval that reports show for a commit rate.
struct ShownInterval {
  Interval limits;
  double confidence;
  bool is_one_sided = false;
};

/// Returns the interval to report for the commit rate. If a bound on a rate has passed, this is the interval
/// on which the pass rests. Otherwise it is the two-sided interval at `kConfidence`.
ShownInterval interval_of_commit_rate(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                                      const ScenarioResult& evaluation);

/// Returns the value of each expectation's metric in one run, with NaN for rates and unobserved metrics. Call
/// this for each run before merging runs, since a merged outcome has only totals.
std::vector<metrics::RunValue> run_values_of(const scenario::Scenario& scenario, const metrics::Outcome& run);

/// Returns, for each run, 1 if the expectation with index `expectation` held, else 0. `min` is the worst
/// verdict that counts as held. Returns nothing if the expectation is on a rate, or if `outcome` comes from
/// an old store without per-run values.
std::optional<std::vector<std::uint64_t>> runs_that_hold(const scenario::Scenario& scenario,
                                                         std::size_t expectation,
                                                         const metrics::Outcome& outcome,
                                                         Verdict min = Verdict::pass);

/// Evaluates `outcome` against the expectations of `scenario`, and checks that its faults hit. `rates` is the
/// number of expectations on rates in the whole command, which share the error probability `kWrongFail`.
ScenarioResult evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                        std::size_t rates = 1);

}  // namespace hearsay::verdict
