#include "checks/evaluation/verify.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/unicode.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

std::string symptom_in_words(const metrics::Finding& finding) {
  return finding.observed.empty() ? lower_case(title_of(finding)) : finding.observed;
}

using metrics::Finding;

/// Gives `finding` the cause of its `counterpart` in a control run with fewer faults. The control run is not
/// saved, so the text first says what the main run has shown.
void take_cause_of(const Finding& counterpart, bool has_no_faults, Finding& finding) {
  const char* const fewer = has_no_faults ? "without faults" : "with fewer faults";
  finding.has_new_kind = finding.kind.name != counterpart.kind.name;
  if (!finding.observed.empty() && !finding.has_new_kind) {
    finding.text = fmt::format("{}. A run of this seed {} shows that, too", finding.observed, fewer);
    finding.attributed_faults.clear();
    return;
  }
  finding.text = fmt::format("{}. A run of this seed {} showed this: {}", symptom_in_words(finding), fewer,
                             counterpart.text);
  finding.kind = counterpart.kind;
  finding.attributed_faults = counterpart.attributed_faults;
}

/// Verifies the warnings that are attributed to the same faults as `first`. A best-effort program loses some
/// write in any run. So a warning loses its attribution only if the control run shows it for the same node
/// and write. Returns whether all warnings are unchanged.
bool verify_warnings(const Finding& first, const std::set<FaultId>& all, const RunWithoutFaults& run_without,
                     std::vector<Finding>& findings) {
  const ControlResult& control = run_without(first.attributed_faults);
  bool stay = true;
  for (Finding& finding : findings) {
    if (finding.metric != first.metric || finding.attributed_faults != first.attributed_faults) continue;
    const auto twin = std::ranges::find_if(control.findings, [&](const Finding& each) {
      return is_same_symptom(each, finding) && each.node == finding.node && each.version == finding.version;
    });
    if (twin == control.findings.end()) continue;
    take_cause_of(*twin, first.attributed_faults == all, finding);
    stay = false;
  }
  return stay;
}

/// Removes the named faults from the text of each finding with the symptom of `first`, and marks its
/// attribution as untested.
void leave_untested(const Finding& first, std::vector<Finding>& findings) {
  for (Finding& finding : findings)
    if (is_same_symptom(finding, first) && !finding.attributed_faults.empty()) {
      finding.has_untested_attribution = true;
      finding.text = symptom_in_words(finding);
    }
}

/// Verifies the cause of one failure. Without `tests_attribution`, it only tests whether the failure needs
/// any fault.
///
/// If the failure also occurs in a control run without the faults that it names, the finding of that run may
/// name other faults, which are tested next. One control run can rule out several suspected faults together.
/// But a fault is confirmed as the cause only by a run that removes no other suspect with it.
void verify_cause(const Finding& failure, const std::set<FaultId>& all, bool tests_attribution,
                  const RunWithoutFaults& run_without, std::vector<Finding>& findings) {
  const Finding* without = failure.needs_a_fault == true ? run_without(all).counterpart_of(failure) : nullptr;
  if (without != nullptr && without->mark != failure.mark) without = nullptr;
  std::set<FaultId> innocent = without == nullptr ? std::set<FaultId>() : all;
  if (!tests_attribution && without == nullptr) return leave_untested(failure, findings);
  std::set<FaultId> suspects;
  while (!std::ranges::includes(innocent, (without == nullptr ? failure : *without).attributed_faults)) {
    std::set<FaultId> named = (without == nullptr ? failure : *without).attributed_faults;
    named.insert_range(innocent);
    suspects.insert_range(named);
    if (run_without(suspects).counterpart_of(failure) != nullptr) named = suspects;
    const ControlResult& control = run_without(named);
    const Finding* const alike = control.counterpart_of(failure);
    if (alike == nullptr && !control.has_run) return leave_untested(failure, findings);
    if (alike == nullptr) break;
    without = alike;
    innocent = std::move(named);
    suspects.clear();
    for (const Finding& other : control.findings)
      if (is_same_symptom(failure, other)) suspects.insert_range(other.attributed_faults);
  }
  if (without == nullptr) return;
  for (Finding& finding : findings) {
    if (!is_same_symptom(finding, failure)) continue;
    if (finding.mark == without->mark && innocent == all) finding.needs_a_fault = without->needs_a_fault;
    if (std::ranges::none_of(finding.attributed_faults,
                             [&](FaultId fault) { return innocent.contains(fault); }))
      continue;
    take_cause_of(*without, innocent == all, finding);
  }
}

}  // namespace

std::string without_attribution(const Finding& finding) {
  return finding.attributed_faults.empty() ? finding.text : symptom_in_words(finding);
}

void verify_causes(const scenario::Scenario& scenario, const RunWithoutFaults& run_without,
                   metrics::ProgramResult& run_result) {
  std::set<FaultId> all;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) all.insert(static_cast<FaultId>(i + 1));
  const scenario::RunLimits& limits = scenario.plan.limits;
  std::set<std::string> verified;
  for (const EvaluatedFinding& evaluated_finding : evaluate(scenario, run_result.findings).all) {
    const Finding& finding = evaluated_finding.finding;
    if (!limits.wanted.empty() && !has_signature(finding, limits.wanted)) continue;
    const std::string stem = stem_of(finding);
    // Testing the cause may change the kind of a finding, and thus its signature, so the test is normally
    // required. The signature of a lost write does not include the kind. So for a lost write,
    // `follow_up_level` decides whether the cause is tested.
    const bool is_failure = evaluated_finding.status <= FindingStatus::known;
    const bool tests_attribution = !evaluated_finding.spec->is_loss ||
                                   limits.follow_up_level >= (is_failure ? scenario::FollowUpLevel::causes
                                                                         : scenario::FollowUpLevel::all);
    // A result reports only the first failure of each metric. So among the findings with the same metric and
    // the same `stem` (kind and detail of the signature), only one is tested.
    if (is_failure) {
      if (!limits.seen.contains(signature_of(finding)) && verified.insert(finding.metric + stem).second)
        verify_cause(finding, all, tests_attribution, run_without, run_result.findings);
    } else if (evaluated_finding.status == FindingStatus::warns && !finding.tolerated &&
               !finding.attributed_faults.empty() && verified.insert(stem).second) {
      if (!tests_attribution)
        leave_untested(finding, run_result.findings);
      else if (!limits.confirmed_causes.contains(stem) &&
               verify_warnings(finding, all, run_without, run_result.findings))
        run_result.confirmed_causes.insert(stem);
    }
  }
}

}  // namespace hearsay::checks
