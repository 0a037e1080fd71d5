#include "checks/judging/judge.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checks/finding_kinds.hpp"
#include "checks/judging/excusing.hpp"
#include "checks/judging/fault_kinds.hpp"
#include "checks/judging/same_failure.hpp"
#include "checks/judging/signature.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

using history::Excuse;
using metrics::Finding;

/// `judged_findings` are those of one metric in one run, without the excused ones.
void apply_bounds(const std::vector<JudgedFinding*>& judged_findings, const scenario::Scenario& scenario) {
  metrics::FindingCount all;
  metrics::FindingCount unknown;
  for (JudgedFinding* judged_finding : judged_findings) {
    judged_finding->entry = entry_for(judged_finding->finding, scenario.search, scenario.faults);
    all.add(judged_finding->finding);
    if (judged_finding->entry.empty()) unknown.add(judged_finding->finding);
  }
  const FindingStatus of_all = status_of_count(all.value(), *judged_findings.front()->spec, scenario);
  const FindingStatus of_unknown = status_of_count(unknown.value(), *judged_findings.front()->spec, scenario);
  for (JudgedFinding* judged_finding : judged_findings)
    judged_finding->status = judged_finding->entry.empty()    ? of_unknown
                             : of_all == FindingStatus::fails ? FindingStatus::known
                                                              : of_all;
}

/// A program for Maelstrom needs all its nodes. A server needs a majority, its only contact, and what
/// `destroys` says.
bool cannot_go_on(const scenario::Scenario& scenario, const std::set<NodeId>& crashed) {
  const NodeId minority = scenario.programs.server ? (scenario.cluster.nodes - 1) / 2 : 0;
  return crashed.size() > std::min(minority, scenario.search.destroys.value_or(minority)) ||
         (crashed.contains(0) && scenario::has_one_contact(scenario.programs));
}

/// A failure explains what a node lacks or withholds that it has taken out of the cluster. Once the cluster
/// cannot go on, it explains that of all nodes. `judged_findings` are those of one run. Returns when that
/// was.
std::optional<Tick> find_consequences(const std::vector<JudgedFinding*>& judged_findings,
                                      const scenario::Scenario& scenario) {
  std::set<std::pair<std::string_view, NodeId>> causes;
  std::vector<Excuse> absences;
  std::set<NodeId> crashed;
  std::optional<Tick> fell_at;
  for (const JudgedFinding* cause : judged_findings) {
    if (cause->status > FindingStatus::known) continue;
    causes.emplace(cause->spec->name, cause->finding.node);
    std::optional<NodeId> node = cause->finding.takes_out;
    if (!node) continue;
    const bool is_end = cause->spec->name == kCrashes;
    if (is_end && crashed.insert(*node).second && cannot_go_on(scenario, crashed)) {
      fell_at = std::min(fell_at.value_or(kNever), cause->finding.at);
      node.reset();
    }
    absences.push_back({Excuse::Cause::failure, {}, node, "", is_end ? cause->finding.at : 0});
  }
  for (JudgedFinding* judged_finding : judged_findings)
    if (const Finding& finding = judged_finding->finding;
        judged_finding->status <= FindingStatus::known &&
        ((finding.part_of && causes.contains(*finding.part_of)) ||
         (judged_finding->spec->may_mend && fell_at && *fell_at <= finding.scope.until) ||
         (!finding.takes_out && !excuses_for(finding, absences).empty())))
      judged_finding->status = FindingStatus::follows;
  return fell_at;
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

FindingStatus JudgedFindings::gravest() const {
  return all.empty() ? FindingStatus::warns
                     : std::ranges::min_element(all, {}, &JudgedFinding::status)->status;
}

std::vector<Finding> JudgedFindings::failures() const {
  std::vector<Finding> failures;
  for (const FindingStatus status : {FindingStatus::fails, FindingStatus::known, FindingStatus::follows})
    for (const JudgedFinding& judged_finding : all)
      if (judged_finding.status == status) failures.push_back(judged_finding.finding);
  return failures;
}

JudgedFindings judge(const scenario::Scenario& scenario, std::span<const Finding> findings,
                     std::span<const Excuse> excuses) {
  JudgedFindings judged_findings;
  for (const Finding& finding : findings)
    if (const MetricSpec* const metric = metric_named(finding.metric);
        metric != nullptr && metric->counts_findings())
      judged_findings.all.push_back({finding, metric, FindingStatus::excused});
  std::ranges::stable_sort(judged_findings.all, {},
                           [](const JudgedFinding& each) { return -each.spec->gravity; });

  std::map<std::uint32_t, std::vector<JudgedFinding*>> of_run;
  std::map<std::pair<std::uint32_t, std::string_view>, std::vector<JudgedFinding*>> of_metric;
  for (JudgedFinding& judged_finding : judged_findings.all)
    if (excuses_for(judged_finding.finding, excuses).empty()) {
      of_run[judged_finding.finding.run].push_back(&judged_finding);
      of_metric[{judged_finding.finding.run, judged_finding.spec->name}].push_back(&judged_finding);
    }
  for (const auto& [key, own] : of_metric) apply_bounds(own, scenario);
  for (const auto& [run, own] : of_run)
    if (const std::optional<Tick> at = find_consequences(own, scenario))
      judged_findings.fell_at = std::min(judged_findings.fell_at.value_or(kNever), *at);
  return judged_findings;
}

JudgedFindings judge(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  return outcome.programs ? judge(scenario, outcome.programs->findings) : JudgedFindings();
}

std::vector<Finding> mistakes_in(const metrics::ProgramResult& found) {
  return judge(scenario::Scenario(), found.findings).failures();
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
