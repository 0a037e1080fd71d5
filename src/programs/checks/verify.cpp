#include "programs/checks/verify.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "programs/checks/excusing.hpp"
#include "programs/checks/judge.hpp"
#include "programs/checks/signature.hpp"

namespace hearsay::checks {
namespace {

using measure::Finding;

/// Verifies one failure. The findings of the run with fewer faults may name other faults. Those are tested
/// next, all in one run, if the run `tests_blame`. Returns whether the finding stays as it was.
bool verify_cause(const Finding& failure, const std::set<Fate>& all, bool tests_blame,
                  const RunWithoutFaults& run_without, std::vector<Finding>& findings) {
  const Finding* without = failure.needs_a_fault == true ? run_without(all).counterpart_of(failure) : nullptr;
  if (without != nullptr && without->mark != failure.mark) without = nullptr;
  std::set<Fate> innocent = without == nullptr ? std::set<Fate>() : all;
  if (!tests_blame && without == nullptr) {
    for (Finding& finding : findings)
      finding.has_untested_blame |= is_same_symptom(finding, failure) && !finding.blamed.empty();
    return true;
  }
  for (std::set<Fate> named = failure.blamed; !std::ranges::includes(innocent, named);) {
    named.insert(innocent.begin(), innocent.end());
    const ControlResult& control = run_without(named);
    const Finding* const alike = control.counterpart_of(failure);
    if (alike == nullptr) break;
    without = alike;
    innocent = std::exchange(named, alike->blamed);
    for (const Finding& other : control.findings)
      if (!alike->blamed.empty() && is_same_symptom(failure, other))
        named.insert(other.blamed.begin(), other.blamed.end());
  }
  if (without == nullptr) return true;
  for (Finding& finding : findings) {
    if (!is_same_symptom(finding, failure)) continue;
    if (finding.mark == without->mark && innocent == all) finding.needs_a_fault = without->needs_a_fault;
    if (std::ranges::none_of(finding.blamed, [&](Fate fault) { return innocent.contains(fault); })) continue;
    finding.text = fmt::format("{}. A run of this seed {} showed this; the run with all faults shows it, too",
                               without->text, innocent == all ? "without faults" : "with fewer faults");
    finding.has_new_kind = finding.flaw.kind != without->flaw.kind;
    finding.flaw = without->flaw;
    finding.blamed = without->blamed;
  }
  return false;
}

}  // namespace

void verify_causes(const scenario::Scenario& scenario, measure::Memory& memory,
                   const RunWithoutFaults& run_without, measure::Programs& found) {
  std::set<Fate> all;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) all.insert(static_cast<Fate>(i + 1));
  const scenario::Haste& haste = scenario.programs.haste;
  // The test may give a failure another kind. Only the signature of a loss does not have the kind.
  const auto tests_blame = [&](const Ruling& ruling) {
    return !haste.defers_blame || !ruling.figure->is_loss;
  };
  std::set<std::string> verified;
  for (const Ruling& ruling : judge(scenario, found.findings).all) {
    const Finding& finding = ruling.finding;
    const measure::Lesson lesson = {measure::Lesson::Of::excuse, stem_of(finding)};
    if (ruling.standing <= Standing::known) {
      if (!(haste.ends_at_failure && lesson_on(finding, memory)) && verified.insert(lesson.signature).second)
        verify_cause(finding, all, tests_blame(ruling), run_without, found.findings);
    } else if (ruling.standing == Standing::warns && !finding.excused &&
               verified.insert(lesson.signature).second && !(haste.reuses_answers && memory.recall(lesson)) &&
               verify_cause(finding, all, true, run_without, found.findings)) {
      found.upheld.insert(lesson.signature);
    }
  }
}

}  // namespace hearsay::checks
