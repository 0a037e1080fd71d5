#include "triage/failure_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checks/evaluation/fault_kinds.hpp"
#include "checks/evaluation/signature.hpp"
#include "report/markdown.hpp"
#include "scenario/written.hpp"
#include "triage/bug_report.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {
namespace {

/// Returns the failure or warning with this signature, or else the most severe bug. Empty if the run has
/// neither.
std::optional<verdict::Failure> subject_of_report(const scenario::Scenario& scenario,
                                                  const metrics::Outcome& run, const std::string& signature) {
  if (std::optional<verdict::Failure> same = verdict::failure_with(signature, scenario, run)) return same;
  const std::vector<verdict::Failure> bugs = verdict::bugs_of(scenario, run);
  return bugs.empty() ? std::nullopt : std::optional(bugs.front());
}

/// Returns the report's last section, which has a `[[known]]` entry for `signature` (unless it is empty) and
/// for each other new bug in `of_run`. If another bug's signature names only a symptom, such as a lost write,
/// its entry is limited to the kinds of fault that `signature` names.
std::string how_to_accept(const std::string& signature, const std::vector<verdict::Failure>& of_run) {
  std::string entries;
  const auto add = [&](const std::string& each) {
    if (const std::string entry = entry_to_accept(each); !entries.contains(entry)) entries += entry;
  };
  if (!signature.empty()) add(signature);
  for (const verdict::Failure& other : of_run)
    if (other.is_new())
      add(checks::with_kinds(other.signature(), checks::names_only_a_symptom(other.finding)
                                                    ? checks::kinds_named_by(signature)
                                                    : checks::FaultKinds()));
  if (entries.empty()) return "";
  return "\n## Accept this failure for now\n\nAdd each entry below to the description. `try` then reports "
         "the failure as known.\n" +
         entries;
}

}  // namespace

std::string entry_to_accept(const std::string& signature) {
  return report::markdown_block(fmt::format("[[known]]\nsignature = {}\nwhy = \"a link to the bug report\"\n",
                                            scenario::toml_string(signature)));
}

bool is_not_reproduced(const scenario::Scenario& scenario, const metrics::Outcome& run,
                       const record::Reproducer& reproducer, const ShrinkReport& shrinking) {
  return shrinking.has_failed && !verdict::failure_with(reproducer.signature, scenario, run);
}

std::string report_of_run(runner::Runner& runner, const report::Result& evaluated,
                          const metrics::Outcome& run, const record::Reproducer& reproducer,
                          const ShrinkReport& shrinking, const ReportContext& context) {
  const scenario::Scenario& scenario = evaluated.scenario;
  if (is_not_reproduced(scenario, run, reproducer, shrinking))
    return fmt::format("# A failure that did not reproduce\n{}\n{}\n{}",
                       report::markdown_block(reproducer.text), kNotReproduced,
                       how_to_accept(reproducer.signature, {}));
  const std::optional<verdict::Failure> bug = subject_of_report(scenario, run, reproducer.signature);
  if (!bug) return "";
  const FailureDetails examined = {
      reproducer.thresholds, reproducer.timeline,
      run.lag ? std::nullopt
              : nearest_passing(runner, scenario, run, *bug, shrinking.thresholds, shrinking.work_left),
      shrinking.races};
  const report::Result result = {.scenario = scenario,
                                 .outcome = run,
                                 .evaluation = {},
                                 .command = evaluated.command,
                                 .program = context.describe_programs(bug->finding.node)};
  return report_on(result, *bug, examined, context.release) +
         how_to_accept(bug->warns()                                                   ? ""
                       : checks::is_signature(reproducer.signature, bug->signature()) ? reproducer.signature
                                                                                      : bug->signature(),
                       verdict::bugs_of(scenario, run));
}

}  // namespace hearsay::triage
