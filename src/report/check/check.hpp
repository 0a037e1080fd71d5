#pragma once

// Results compared with a baseline, and the formats they are shown in.

#include <string>
#include <vector>

#include "report/check/change_text.hpp"
#include "report/report.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

struct CheckResult {
  Result result;
  std::string against;  ///< the baseline
  verdict::Verdict verdict = verdict::Verdict::inconclusive;
  std::vector<regression::Change> changes = {};
  std::vector<std::string> notes = {};    ///< what else has changed
  std::vector<std::string> reasons = {};  ///< why the verdict is at best inconclusive
  std::string show = {};                  ///< the command that shows a run, without its seed
  std::vector<std::string> gaps = {};     ///< what was not compared
  bool is_against_build = false;          ///< The baseline is an older build, and no file.
  std::uint64_t advised_runs = 0;         ///< So many would decide it. 0: there is no such advice.
  bool needs_larger_baseline = false;
  double visible_share = 0;  ///< See regression::visible_share.
  std::vector<std::string> warnings = {};
  bool is_unfinished = false;  ///< It got too few runs for a verdict, since the command had no use for more.
};

/// A command that the reader may run next.
struct NextStep {
  std::string label;
  std::string command;
  std::string remark = {};
};

/// The results of all scenarios of a command.
struct CheckResults {
  std::vector<CheckResult> all;
  std::vector<MissingResult> missing = {};  ///< scenarios that could not be measured, or were not reached
  bool is_update = false;                   ///< The runs are a new baseline, which accepts all changes.
  std::vector<NextStep> steps = {};
};

Conclusion conclude(const CheckResults& checks);

/// Returns "1 of 3 scenarios regressed".
std::string counts_in_words(const CheckResults& checks);

/// Returns the notes on one scenario.
Notes notes_of(const CheckResult& check, bool is_update);

/// One table of all changes, then the notes and the next steps.
std::string to_text(const CheckResults& checks, const WriteContext& context);

/// The same in Markdown, with the verdict first, for the summary of a CI job.
std::string to_markdown(const CheckResults& checks, const WriteContext& context);

/// An array of result objects, each with its `check`: against, verdict, told, reasons and subjects, each with
/// subject, baseline, now, difference, low, high (null: not known), regression, and of a regression the seed
/// and the command that show it. `metrics` has the status of each metric, and `notes` those of the
/// conclusion.
std::string to_json(const CheckResults& checks, const Conclusion& conclusion);

/// A format that `hearsay check --NAME FILE` writes.
using CheckFormat = FormatOf<CheckResults>;

/// json, markdown and junit, in this order.
const std::vector<CheckFormat>& check_formats();

}  // namespace hearsay::report
