#pragma once

// The results of `hearsay check`, which compares scenarios with a baseline, and their output formats.

#include <string>
#include <vector>

#include "report/check/change_text.hpp"
#include "report/report.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

/// The comparison of one scenario with its baseline.
struct CheckResult {
  Result result;
  std::string against;  ///< The name of the baseline.
  verdict::Verdict verdict = verdict::Verdict::inconclusive;
  std::vector<regression::Change> changes = {};
  std::vector<std::string> notes = {};    ///< Remarks on other differences, such as changed keys.
  std::vector<std::string> reasons = {};  ///< Why the verdict is at best inconclusive.
  std::string show = {};                  ///< The command that runs the scenario once, without `--seed`.
  std::vector<std::string> gaps = {};     ///< Sentences on what was not compared.
  bool is_against_build = false;          ///< Whether the baseline is an older build rather than a file.
  std::uint64_t advised_runs = 0;         ///< The suggested number of runs to reach a verdict, or 0.
  bool needs_larger_baseline = false;
  /// The smallest share of runs that a regression must affect for this number of runs to detect it reliably.
  /// See `regression::visible_share`.
  double visible_share = 0;
  std::vector<std::string> warnings = {};
  /// Whether the command stopped this scenario early, with too few runs for a verdict.
  bool is_unfinished = false;
  std::string base_commit = {};  ///< The Git commit of the older checkout, if it has one.
  bool pairs_agree = false;      ///< Whether both builds have behaved alike with each seed.
  bool is_alone = false;         ///< Whether the older build could not run, so that only expectations count.
};

/// A suggested next command, shown after the results.
struct NextStep {
  std::string label;
  std::string command;
  std::string remark = {};
};

/// The results of all scenarios of a command.
struct CheckResults {
  std::vector<CheckResult> all;
  std::vector<MissingResult> missing = {};  ///< The scenarios that failed to run or were never started.
  /// Whether the runs become the new baseline (`--update`), which accepts all changes.
  bool is_update = false;
  std::vector<NextStep> steps = {};
  std::vector<std::string> warnings = {};  ///< Warnings that concern no checked scenario.
};

Conclusion conclude(const CheckResults& checks);

/// Returns a summary such as "1 of 3 scenarios regressed".
std::string counts_in_words(const CheckResults& checks);

/// Returns the notes on one scenario.
Notes notes_of(const CheckResult& check, bool is_update);

/// Returns the terminal output: one table of all changes, then the notes and the next steps.
std::string to_text(const CheckResults& checks, const WriteContext& context);

/// Returns the content of `to_text` in Markdown, with the verdict first, for the summary of a CI job.
std::string to_markdown(const CheckResults& checks, const WriteContext& context);

/// Returns a JSON array with one result object per scenario. Each also has `notes`, and the object `check`
/// with `against`, `commit`, `verdict`, `told` (`CheckResult::notes`), `reasons`, and `metrics` (the status
/// of each compared metric).
std::string to_json(const CheckResults& checks, const Conclusion& conclusion);

/// A format that `hearsay check --NAME FILE` writes.
using CheckFormat = FormatOf<CheckResults>;

/// Returns the formats json, markdown and junit, in this order.
const std::vector<CheckFormat>& check_formats();

}  // namespace hearsay::report
