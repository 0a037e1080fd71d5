#pragma once

// A comparison, as made by `compare` and `sweep`, and its output formats. It has one row for each scenario
// and combination of settings, and compares the rows with a reference row.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/setting.hpp"
#include "metrics/method.hpp"
#include "regression/change.hpp"
#include "report/loss_words.hpp"
#include "report/report.hpp"

namespace hearsay::report {

/// How a row compares with the reference.
struct RelativeResult {
  std::vector<regression::Change> changes;                        ///< From the reference to this row.
  enum class Status { better, worse, alike } is = Status::alike;  ///< `alike`: no significant difference.
  std::string in = {};    ///< The metric that made the row better or worse; empty if alike.
  std::string gain = {};  ///< If only the traffic is worse: a metric that improved in exchange, if any.

  /// Whether some metric looks worse, but more runs are needed to make that significant.
  bool looks_worse() const;
};

std::string_view to_string(RelativeResult::Status is);

/// One row of a comparison.
struct VariantResult {
  std::vector<Setting> settings = {};  ///< The varied settings. Every row has the same keys.
  Result result;
  std::optional<double> theory = {};  ///< The exact probability that a version commits, if known.
  bool reference = false;             ///< Whether the other rows are compared with this one.
  /// Empty for the reference itself, or if the reference has no result.
  std::optional<RelativeResult> relative = {};
  bool winner = false;  ///< Whether this row is better than every other row.
  /// The version of the measurement rules, which may be older for a row from a store.
  int method = metrics::kMethod;
  /// The command that runs this row, without `--repeat` and `--seed`; empty if there is none.
  std::string run = {};
  bool has_signatures = true;  ///< False for a row from a store of release 0.8 or earlier.
  /// Only set if both a loss probability and other settings vary. It compares this row with the row that has
  /// the same loss probability, but the reference row's values for the other settings.
  std::optional<RelativeResult> at_equal_loss = {};
  std::string program = {};  ///< The short name of the nodes' program; empty for built-in nodes.
};

/// With `--against`, the first setting of each row is the pseudo-key "build", with the value "old" or "new".
/// It is not a key of scenarios.
inline constexpr std::string_view kBuildKey = "build";
inline constexpr std::string_view kOldBuild = "old";
inline constexpr std::string_view kNewBuild = "new";

/// Returns `kOldBuild` or `kNewBuild` if `settings` name a build, and otherwise "".
std::string_view build_in(const std::vector<Setting>& settings);

/// Returns a name such as "loss=30%", or "wifi loss=30%" if `scenario` is not empty.
std::string name_of_row(std::string scenario, const std::vector<Setting>& settings);

/// Whether the row fails an expectation with the severity `fail`. Always false for the old build, whose
/// failures do not count.
bool fails_an_expectation(const VariantResult& row);

/// Returns the verdict on one row. The row fails if it is worse than the reference, or fails an expectation.
verdict::Verdict verdict_on(const VariantResult& row);

/// Returns a sentence for each required expectation that no run of the row evaluated. With `--gate`, such an
/// expectation makes the comparison inconclusive. Returns none for the old build.
std::vector<std::string> unevaluated_in(const VariantResult& row);

struct ComparisonResult {
  std::vector<VariantResult> rows;
  bool by_scenario = false;                 ///< Whether the rows come from several scenario files.
  std::vector<MissingResult> missing = {};  ///< The rows that could not be measured.
  /// The command adds runs in stages, and may evaluate the rows and stop after each. This is the number of
  /// those stages. For built-in nodes, the allowed probability of a false alarm is divided among them.
  std::size_t stages = 1;
  /// A suggestion on how to decide the rows that may be worse; empty if there are none.
  std::string advice = {};
  /// Whether the comparison has a verdict and an exit code for CI (`--gate`).
  bool has_gate = false;
  /// The smallest share of runs that a regression must affect to be detected reliably. See
  /// `regression::visible_share`.
  double visible_share = 0;
  bool is_interrupted = false;
  bool is_out_of_time = false;  ///< Whether the interruption came from the time limit of `--for`.
};

/// Whether the rows come from two builds.
bool has_builds(const ComparisonResult& comparison);

/// Returns the row that `row` is compared with: the old build under the same settings, or else the single
/// reference row. Returns null if that row is missing.
const VariantResult* reference_for(const ComparisonResult& comparison, const VariantResult& row);

Conclusion conclude(const ComparisonResult& comparison);

LossLegend loss_legend(const ComparisonResult& comparison);

/// Returns a confidence interval for the commit rate of `row` minus that of its reference. Requires that
/// `commits_of(row)` is not null. Uses the interval from comparing the two rows seed by seed if there is one,
/// and otherwise combines the intervals of the two rates.
verdict::Interval difference_limits(const ComparisonResult& comparison, const VariantResult& row);

/// Returns a summary such as "3 rows of 440 runs each. Compared with row 1: 2 worse, 0 better, 0 without a
/// clear difference".
std::string counts_in_words(const ComparisonResult& comparison);

/// Returns the terminal output: a table with a small plot, the recommended setting, the notes and a legend.
std::string to_text(const ComparisonResult& comparison, const WriteContext& context);

/// Returns a JSON array of result objects. Each also has `settings`, `reference` (true for the reference
/// row), `versus_reference` (null for the reference, or if that has no result), `theory` (null if unknown),
/// `winner`, `at_equal_loss`, `bounds` (null if no scenario states one), `cheapest` and `notes`.
std::string to_json(const ComparisonResult& comparison, const Conclusion& conclusion);

/// Returns CSV (RFC 4180) with a header line and one line per row. The columns are scenario, the varied keys,
/// the core metrics, the comparison with the reference, the metrics of checks, and the measured loss;
/// `header` in csv.cpp lists them. A latency is empty if it falls on a lost version, and an infinite time of
/// a check is "inf".
std::string to_csv(const ComparisonResult& comparison);

/// Returns Markdown with the conclusion, the recommended setting, and a table that does not depend on the
/// terminal's width. With `--details`, the table has all columns.
std::string to_markdown(const ComparisonResult& comparison, const WriteContext& context);

/// A format that `hearsay compare --NAME FILE` writes.
using ComparisonFormat = FormatOf<ComparisonResult>;

/// Returns the formats json, csv, markdown, junit, svg and html, in this order.
const std::vector<ComparisonFormat>& comparison_formats();

}  // namespace hearsay::report
