#pragma once

// Results under several settings side by side, and the formats they are shown in.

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
  std::vector<regression::Change> changes;                        ///< from the reference to the row
  enum class Status { better, worse, alike } is = Status::alike;  ///< alike: no sure difference
  std::string in = {};    ///< the subject of the first change that decides it
  std::string gain = {};  ///< If only the traffic is worse, this metric may be better in return.

  /// Whether the runs show a loss that only more runs can prove.
  bool looks_worse() const;
};

std::string_view to_string(RelativeResult::Status is);

struct VariantResult {
  std::vector<Setting> settings = {};  ///< the settings that vary; the same keys in every row
  Result result;
  std::optional<double> theory = {};  ///< the exact chance that a version commits, where it is known
  bool reference = false;             ///< the row that the others are compared with
  std::optional<RelativeResult> relative =
      {};                         ///< nothing if this is the reference, or that was not measured
  bool winner = false;            ///< it is better than every other row
  int method = metrics::kMethod;  ///< A row from a store may have another one.
  std::string run = {};  ///< This command runs it, and lacks --repeat and --seed. It is empty if none does.
  bool has_signatures = true;  ///< A row from a store of release 0.8 or earlier lacks them.
  /// In a grid: how it compares with the settings of the reference at its own loss.
  std::optional<RelativeResult> at_equal_loss = {};
  std::string program = {};  ///< The short name of what its nodes run. It is empty for built-in nodes.
};

/// With --against, each row has one of these settings first. No scenario has such a key.
inline constexpr std::string_view kBuildKey = "build";
inline constexpr std::string_view kOldBuild = "old";
inline constexpr std::string_view kNewBuild = "new";

/// Returns the build that these settings name, or "".
std::string_view build_in(const std::vector<Setting>& settings);

/// Returns "loss=30%", or "wifi loss=30%" if `scenario` is not empty.
std::string name_of_row(std::string scenario, const std::vector<Setting>& settings);

/// An old build may fail its expectations.
bool fails_an_expectation(const VariantResult& row);

/// Fail if the row is worse than the reference, or fails an expectation.
verdict::Verdict verdict_on(const VariantResult& row);

/// Says which expectations stop the gate since no run has judged them. Those of the old build never do.
std::vector<std::string> unevaluated_in(const VariantResult& row);

struct ComparisonResult {
  std::vector<VariantResult> rows;
  bool by_scenario = false;                 ///< the rows come from several files
  std::vector<MissingResult> missing = {};  ///< rows that could not be measured
  /// How often the command might have judged the rows and stopped. For built-in nodes, these looks share the
  /// chance of a false alarm.
  std::size_t stages = 1;
  std::string advice = {};  ///< What would decide the rows that may be worse. It is empty if none may.
  bool has_gate = false;
  double visible_share = 0;  ///< See regression::visible_share.
  bool is_interrupted = false;
  bool is_out_of_time = false;  ///< The limit of --for has interrupted it.
};

/// Whether the rows come from two builds.
bool has_builds(const ComparisonResult& comparison);

/// Returns the row that this one is compared with: the old build under the same settings, or else the only
/// reference. It is null if that row is missing.
const VariantResult* reference_for(const ComparisonResult& comparison, const VariantResult& row);

Conclusion conclude(const ComparisonResult& comparison);

LossLegend loss_legend(const ComparisonResult& comparison);

/// The limits of the difference between the commit rates of a row and the reference. The row must have a
/// standing, and versions. If the pairs of runs give no limits, they come from the limits of the two rates.
verdict::Interval difference_limits(const ComparisonResult& comparison, const VariantResult& row);

/// Returns "3 rows of 440 runs each. Compared with row 1: 2 worse, 0 better, 0 without a clear difference".
std::string counts_in_words(const ComparisonResult& comparison);

/// A table with a small plot, an explanation, and the notes.
std::string to_text(const ComparisonResult& comparison, const WriteContext& context);

/// An array of result objects, each with its `settings`, `reference` (whether it is that), `versus_reference`
/// (null for the reference itself, and where that has not been measured), `theory` (null where it is not
/// known), `winner`, `bounds` (null if the scenario states none) and `cheapest`.
std::string to_json(const ComparisonResult& comparison, const Conclusion& conclusion);

/// One row per setting, under a header line (RFC 4180): scenario, the keys that vary, world, runs, versions,
/// commit_rate, low, high, p50_ms, p90_ms, p99_ms (empty: it falls on a lost version), coverage, per_version,
/// theory, difference, difference_low, difference_high, standing, winner. Then the
/// metrics of checks that some row has, such as detection_ms (inf: never). Then message_loss, packet_loss,
/// request_loss, dropping_faults and failing_runs.
std::string to_csv(const ComparisonResult& comparison);

/// The conclusion, the choice and a table that does not depend on the terminal. With details, it has all
/// columns.
std::string to_markdown(const ComparisonResult& comparison, const WriteContext& context);

/// A format that `hearsay compare --NAME FILE` writes.
using ComparisonFormat = FormatOf<ComparisonResult>;

/// json, csv, markdown, junit, svg and html, in this order.
const std::vector<ComparisonFormat>& comparison_formats();

}  // namespace hearsay::report
