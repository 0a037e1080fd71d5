#include "checks/evaluation/apply_tolerances.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "base/formatting.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/shortfall.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

using history::Tolerance;
using metrics::Finding;

/// Returns the metric and the kind of the warning that `tolerance` turns a finding into.
std::pair<std::string_view, const metrics::FindingKind*> warning_of(const Tolerance& tolerance) {
  switch (tolerance.cause) {
    case Tolerance::Cause::lost_data:
      return {kUnsynced, &kNotSynced};
    case Tolerance::Cause::detached_node:
    case Tolerance::Cause::no_quorum:
    case Tolerance::Cause::dead_seed:
      return {kDetachedNodes, &kStaysOutside};
    case Tolerance::Cause::failed_join:
      return {kDetachedNodes, &kGivesUpJoining};
    case Tolerance::Cause::damage:
      return {kDamaged, &kTrustsBytes};
    case Tolerance::Cause::lost_memory:
      return {kUnrelayed, &kNotRelayed};
    case Tolerance::Cause::wrong_clock:
      return {kMisordered, &kTrustsClock};
    case Tolerance::Cause::death:
    case Tolerance::Cause::failure:
    case Tolerance::Cause::deadlock:
    case Tolerance::Cause::disk_error:
      break;
  }
  return {kFewerWriters, &kNeedsTheDead};
}

/// Whether `tolerance` covers the time and a symptom of `finding`. The nodes are not compared here.
bool reaches(const Tolerance& tolerance, const Finding& finding) {
  using Predates = metrics::FindingScope::Predates;
  const bool predates_wipe = finding.scope.predates == Predates::wipe;
  if (tolerance.cause == Tolerance::Cause::lost_memory) return finding.scope.may_need_node_down();
  if (tolerance.cause == Tolerance::Cause::lost_data && (finding.scope.is_repairable || predates_wipe))
    return false;
  if (tolerance.has_rejoined && predates_wipe) return false;
  const Tick until = finding.scope.until == kNever ? finding.at : finding.scope.until;
  return tolerance.from <= until && std::min(finding.scope.since, until) <= tolerance.until &&
         std::ranges::any_of(finding.scope.symptoms,
                             [&](metrics::Symptom each) { return tolerance.explains(each); });
}

/// Returns one of `tolerances` for each node in the group `side`, or nothing if no tolerance covers some
/// node.
std::optional<std::vector<const Tolerance*>> tolerances_of_side(
    const std::vector<NodeId>& side, const std::vector<const Tolerance*>& tolerances) {
  std::vector<const Tolerance*> used;
  for (const NodeId node : side) {
    const auto own = std::ranges::find_if(tolerances, [node](const Tolerance* each) {
      return !each->node || node == kInitiator || each->node == node;
    });
    if (own == tolerances.end()) return {};
    used.push_back(*own);
  }
  return used;
}

/// Whether `finding` is a violation by the program. A plain warning without a time is only advice about the
/// description.
bool is_violation(const Finding& finding) {
  const MetricSpec* const metric = metric_named(finding.metric);
  return metric == nullptr ? finding.at != kNever : metric->counts_findings();
}

/// Returns the tolerances in `valid`, without those whose cause `finding` does not depend on. The warning for
/// a tolerated finding names only the likeliest cause. So if the other tolerances also explain the finding,
/// the likeliest cause is kept only if the finding disappears in a control run without its faults.
std::vector<Tolerance> without_needless_causes(const Finding& finding, std::vector<Tolerance> valid,
                                               const RunWithout& run_without) {
  const auto is_alike = [&finding](Finding other) {
    if (other.tolerated) other.metric = other.tolerated->metric;
    return is_same_symptom(finding, other);
  };
  for (;;) {
    const Tolerance& likeliest = *tolerances_for(finding, valid).front();
    std::vector<Tolerance> named;
    std::vector<Tolerance> others;
    for (const Tolerance& each : valid)
      (warning_of(each) == warning_of(likeliest) ? named : others).push_back(each);
    if (tolerances_for(finding, others).empty() ||
        std::ranges::none_of(run_without(named).findings, is_alike))
      return valid;
    valid = std::move(others);
  }
}

/// Rewrites `finding` as the warning of the tolerances in `used`. `Finding::tolerated` keeps its original
/// metric and kind.
void tolerate(Finding& finding, const std::vector<const Tolerance*>& used,
              const scenario::Scenario& scenario) {
  std::set<std::string> faults;
  for (const Tolerance* each : used)
    for (const FaultId fault : each->faults)
      if (fault != kNoFault) faults.insert(scenario.faults.at(fault - 1U).name);
  finding.tolerated = {finding.metric, finding.kind.name, {faults.begin(), faults.end()}};
  const bool is_behind = finding.scope.predates == metrics::FindingScope::Predates::rejoin;
  // One fault may give tolerances to many nodes. Begin the text with the tolerance of the finding's node.
  const auto own = std::ranges::find_if(used, [&](const Tolerance* each) {
    return each->cause == used.front()->cause && each->node == finding.node;
  });
  const std::string& lead =
      is_behind ? finding.scope.rejoin_explanation : (own == used.end() ? used.front() : *own)->text;
  finding.text = lead + (lead.ends_with(". ") ? capitalized(finding.text) : finding.text);
  const auto [metric, finding_kind] = is_behind ? std::pair(kBehind, &kNoCatchUp) : warning_of(*used.front());
  finding.metric = metric;
  finding.counts_as.clear();
  finding.needs_a_fault.reset();
  finding.accepted_by.clear();
  finding.exit.reset();
  finding.frame.reset();
  finding.kind = *finding_kind;
  finding.mark = is_behind ? ""
                 : used.front()->cause == Tolerance::Cause::lost_data && finding.tolerated->metric == kCrashes
                     ? "no start"
                     : used.front()->mark;
}

}  // namespace

/// A finding lists the groups of nodes that differ from each other (its sides). It is explained if tolerances
/// cover every node of all sides but one.
std::vector<const Tolerance*> tolerances_for(const Finding& finding, std::span<const Tolerance> tolerances) {
  std::vector<const Tolerance*> reaching;
  for (const Tolerance& each : tolerances)
    if (reaches(each, finding)) reaching.push_back(&each);
  // Sort the likeliest cause first: the earliest that begins at or after the time of the finding, or else the
  // latest before it.
  std::ranges::stable_sort(reaching, {}, [&](const Tolerance* each) {
    return std::pair(each->from < finding.at, std::abs(each->from - finding.at));
  });
  std::vector<std::vector<NodeId>> sides = finding.scope.sides;
  if (sides.empty()) sides = {{finding.node}};
  std::vector<const Tolerance*> used;
  std::size_t left = 0;
  for (const std::vector<NodeId>& side : sides)
    if (const auto own = tolerances_of_side(side, reaching))
      used.append_range(*own);
    else
      ++left;
  return left <= 1 ? used : std::vector<const Tolerance*>();
}

void limit_repairs(const scenario::Scenario& scenario, std::span<const Tolerance> tolerances,
                   std::span<Finding> findings) {
  for (Finding& finding : findings) {
    if (!finding.scope.is_repairable) continue;
    const bool is_tolerated = !tolerances_for(finding, tolerances).empty();
    finding.scope.is_repairable = false;
    finding.scope.is_repairable =
        !is_tolerated && !tolerances_for(finding, tolerances).empty() && demands_delivery(scenario);
  }
}

std::string control_key_for(const Finding& finding, std::span<const Tolerance> tolerances) {
  const std::vector<const Tolerance*> used = tolerances_for(finding, tolerances);
  return used.empty() ? stem_of(finding)
                      : fmt::format("{} {} {}", static_cast<int>(used.front()->cause), used.front()->mark,
                                    stem_of(finding));
}

void apply_tolerances(const scenario::Scenario& scenario, std::span<const Tolerance> tolerances,
                      const RunWithout& run_without, metrics::ProgramResult& run_result) {
  if (tolerances.empty()) return;
  std::set<std::string_view> failing;  // The metrics that would fail without any tolerance.
  for (const EvaluatedFinding& evaluated_finding : evaluate(scenario, run_result.findings).all)
    if (evaluated_finding.status <= FindingStatus::follows) failing.insert(evaluated_finding.spec->name);
  for (Finding& finding : run_result.findings) {
    // If the user has written an expectation on the metric, such as the number of nodes that accept writes,
    // it must also hold while a node is dead. So the tolerance for a dead node is not applied then.
    const scenario::Expectation* const expectation = expectation_on(finding.metric, scenario);
    const bool is_written = expectation != nullptr &&
                            expectation->source == scenario::Expectation::Source::written &&
                            finding.metric != kUndelivered;
    std::vector<Tolerance> valid;
    std::ranges::copy_if(tolerances, std::back_inserter(valid), [&](const Tolerance& each) {
      return reaches(each, finding) && !(is_written && each.cause == Tolerance::Cause::death);
    });
    if (tolerances_for(finding, valid).empty() || !is_violation(finding)) continue;
    const scenario::RunLimits& limits = scenario.plan.limits;
    const bool would_fail = failing.contains(finding.metric);
    const bool is_tested = limits.wanted.empty()
                               ? !limits.confirmed_causes.contains(control_key_for(finding, valid))
                               : has_signature(finding, limits.wanted);
    using Reproduction = ControlResult::Reproduction;
    const Reproduction answer =
        is_tested ? run_without(valid).reproduction_of(finding) : Reproduction::unknown;
    if (answer == Reproduction::same_failure) continue;
    if (answer == Reproduction::failure_gone) {
      valid = without_needless_causes(finding, std::move(valid), run_without);
      run_result.confirmed_causes.insert(control_key_for(finding, valid));
    }
    // If the control run gave no result, a failure is still tolerated, in favour of the program. A warning
    // stays as it is, so that it names no untested cause.
    if (would_fail || !is_tested || answer == Reproduction::failure_gone)
      tolerate(finding, tolerances_for(finding, valid), scenario);
  }
}

}  // namespace hearsay::checks
