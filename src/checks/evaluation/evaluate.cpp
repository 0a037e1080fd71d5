#include "checks/evaluation/evaluate.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

using history::Tolerance;
using metrics::Finding;

/// Sets the status of each finding from the expectations and the [[known]] entries. `evaluated_findings` has
/// the findings of one metric in one run, without the tolerated ones.
void apply_bounds(const std::vector<EvaluatedFinding*>& evaluated_findings,
                  const scenario::Scenario& scenario) {
  metrics::FindingCount all;
  metrics::FindingCount unknown;
  for (EvaluatedFinding* evaluated_finding : evaluated_findings) {
    evaluated_finding->entry = entry_for(evaluated_finding->finding, scenario.search, scenario.faults);
    all.add(evaluated_finding->finding);
    if (evaluated_finding->entry.empty()) unknown.add(evaluated_finding->finding);
  }
  const FindingStatus of_all = status_of_count(all.value(), *evaluated_findings.front()->spec, scenario);
  const FindingStatus of_unknown =
      status_of_count(unknown.value(), *evaluated_findings.front()->spec, scenario);
  for (EvaluatedFinding* evaluated_finding : evaluated_findings)
    evaluated_finding->status = evaluated_finding->entry.empty() ? of_unknown
                                : of_all == FindingStatus::fails ? FindingStatus::known
                                                                 : of_all;
}

/// Whether the cluster cannot work without the `crashed` nodes. A Maelstrom program needs all its nodes. A
/// cluster of servers needs a majority, needs node 0 if all others depend on it, and may lose at most as many
/// nodes as the key `destroys` allows.
bool cannot_continue(const scenario::Scenario& scenario, const std::set<NodeId>& crashed) {
  const NodeId minority = scenario.programs.server ? (scenario.cluster.nodes - 1) / 2 : 0;
  return crashed.size() > std::min(minority, scenario.search.destroys.value_or(minority)) ||
         (crashed.contains(0) && scenario::depends_on_first_node(scenario.programs));
}

/// Gives the status `follows` to the findings that are consequences of another failure. If a failure takes a
/// node out of the cluster, it explains that node's missing data, refusals and silence. Once the cluster
/// cannot continue, it explains those of all nodes. `evaluated_findings` has the findings of one run. Returns
/// the time from which the cluster could not continue, if there was one.
std::optional<Tick> find_consequences(const std::vector<EvaluatedFinding*>& evaluated_findings,
                                      const scenario::Scenario& scenario) {
  std::set<std::pair<std::string_view, NodeId>> causes;
  std::vector<Tolerance> absences;
  std::set<NodeId> crashed;
  std::optional<Tick> collapsed_at;
  for (const EvaluatedFinding* cause : evaluated_findings) {
    if (cause->status > FindingStatus::known) continue;
    causes.emplace(cause->spec->name, cause->finding.node);
    std::optional<NodeId> node = cause->finding.takes_out;
    if (!node) continue;
    const bool is_end = cause->spec->name == kCrashes;
    if (is_end && crashed.insert(*node).second && cannot_continue(scenario, crashed)) {
      collapsed_at = std::min(collapsed_at.value_or(kNever), cause->finding.at);
      node.reset();
    }
    absences.push_back({Tolerance::Cause::failure, {}, node, "", is_end ? cause->finding.at : 0});
  }
  for (EvaluatedFinding* evaluated_finding : evaluated_findings)
    if (const Finding& finding = evaluated_finding->finding;
        evaluated_finding->status <= FindingStatus::known &&
        ((finding.part_of && causes.contains(*finding.part_of)) ||
         (evaluated_finding->spec->may_recover && collapsed_at && *collapsed_at <= finding.scope.until) ||
         (!finding.takes_out && !tolerances_for(finding, absences).empty())))
      evaluated_finding->status = FindingStatus::follows;
  return collapsed_at;
}

}  // namespace

FindingStatus status_of_count(std::uint64_t count, const MetricSpec& metric,
                              const scenario::Scenario& scenario) {
  if (scenario::expectation_on(metric.name, scenario) == nullptr)
    return metric.zero == MetricSpec::Zero::always ? FindingStatus::fails : FindingStatus::warns;
  std::optional<FindingStatus> status;
  for (const scenario::Expectation& each : scenario.expectations) {
    const auto seen = static_cast<double>(count);
    if (each.condition.spec != &metric || each.condition.holds(seen) || each.condition.holds(seen + 1) ||
        seen < each.condition.bound)
      continue;
    if (each.severity == scenario::Severity::fail) return FindingStatus::fails;
    status = each.is_weakened ? FindingStatus::known : status.value_or(FindingStatus::warns);
  }
  return status.value_or(FindingStatus::allowed);
}

FindingStatus EvaluatedFindings::most_severe() const {
  return all.empty() ? FindingStatus::warns
                     : std::ranges::min_element(all, {}, &EvaluatedFinding::status)->status;
}

std::vector<Finding> EvaluatedFindings::failures() const {
  std::vector<Finding> failures;
  for (const FindingStatus status : {FindingStatus::fails, FindingStatus::known, FindingStatus::follows})
    for (const EvaluatedFinding& evaluated_finding : all)
      if (evaluated_finding.status == status) failures.push_back(evaluated_finding.finding);
  return failures;
}

EvaluatedFindings evaluate(const scenario::Scenario& scenario, std::span<const Finding> findings,
                           std::span<const Tolerance> tolerances) {
  EvaluatedFindings evaluated_findings;
  for (const Finding& finding : findings)
    if (const MetricSpec* const metric = metric_named(finding.metric);
        metric != nullptr && metric->counts_findings())
      evaluated_findings.all.push_back({finding, metric, FindingStatus::tolerated});
  std::ranges::stable_sort(evaluated_findings.all, {},
                           [](const EvaluatedFinding& each) { return -each.spec->priority; });

  std::map<std::uint32_t, std::vector<EvaluatedFinding*>> of_run;
  std::map<std::pair<std::uint32_t, std::string_view>, std::vector<EvaluatedFinding*>> of_metric;
  for (EvaluatedFinding& evaluated_finding : evaluated_findings.all)
    if (tolerances_for(evaluated_finding.finding, tolerances).empty()) {
      of_run[evaluated_finding.finding.run].push_back(&evaluated_finding);
      of_metric[{evaluated_finding.finding.run, evaluated_finding.spec->name}].push_back(&evaluated_finding);
    }
  for (const auto& [key, own] : of_metric) apply_bounds(own, scenario);
  for (const auto& [run, own] : of_run)
    if (const std::optional<Tick> at = find_consequences(own, scenario))
      evaluated_findings.collapsed_at = std::min(evaluated_findings.collapsed_at.value_or(kNever), *at);
  return evaluated_findings;
}

EvaluatedFindings evaluate(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  return outcome.programs ? evaluate(scenario, outcome.programs->findings) : EvaluatedFindings();
}

std::vector<Finding> violations_in(const metrics::ProgramResult& run_result) {
  return evaluate(scenario::Scenario(), run_result.findings).failures();
}

std::string entry_for(const Finding& finding, const scenario::SearchConfig& search,
                      std::span<const scenario::Fault> faults) {
  if (search.known.empty()) return "";
  if (std::string own = signature_of(finding); search.known.contains(own)) return own;
  for (const auto& [signature, why] : search.known)
    if (finding.accepted_by.contains(signature) ||
        (has_signature(finding, signature) &&
         (!names_only_a_symptom(finding) ||
          std::ranges::includes(kinds_in(faults), kinds_named_by(signature)))))
      return signature;
  return "";
}

}  // namespace hearsay::checks
