#include "verdict/failure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>
#include <tuple>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "checks/evaluation/same_failure.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "verdict/during.hpp"

namespace hearsay::verdict {
namespace {

bool is_about_loss(const Condition& condition) {
  if (condition.spec != nullptr) return condition.spec->is_loss;
  const bool wants_few = !condition.is_lower_bound();
  return condition.metric == MetricId::lost
             ? wants_few
             : condition.metric == MetricId::commit_rate && !condition.within && !wants_few;
}

/// Returns a finding that describes the first lost version. Prefers a finding of a check, which may say why
/// the version was lost.
metrics::Finding first_loss(const metrics::Outcome& outcome) {
  if (outcome.programs)
    for (const metrics::Finding& finding : checks::violations_in(*outcome.programs))
      if (checks::metric_named(finding.metric)->is_loss) return finding;
  const auto lost =
      std::ranges::find(outcome.versions, metrics::VersionEnd::lost, &metrics::VersionRecord::end);
  if (lost == outcome.versions.end()) return {};
  return {.run = lost->run,
          .text = fmt::format("{} {} reaches {} of {} nodes", outcome.programs ? "write" : "version",
                              lost->version, lost->holding, lost->required)};
}

metrics::Finding finding_for(const Condition& condition, const metrics::Outcome& outcome) {
  if (condition.spec != nullptr && outcome.programs) {
    const std::vector<metrics::Finding> all = outcome.programs->findings_of(condition.spec->name);
    return all.empty() ? metrics::Finding() : all.front();
  }
  if (condition.metric == MetricId::signature && outcome.programs)
    if (const metrics::Finding* const own = checks::finding_with(condition.field, outcome.programs->findings))
      return *own;
  if (is_about_loss(condition)) return first_loss(outcome);
  if (condition.metric != MetricId::commit_latency || outcome.versions.empty()) return {};
  const auto slowest =
      std::ranges::max_element(outcome.versions, {}, [](const metrics::VersionRecord& version) {
        return version.committed == kNever ? kNever : version.committed - version.published;
      });
  return {.run = slowest->run, .version = slowest->version};
}

metrics::Finding finding_for(const scenario::Expectation& expectation, const scenario::Scenario& scenario,
                             const metrics::Outcome& outcome) {
  if (expectation.during.empty()) return finding_for(expectation.condition, outcome);
  return finding_for(expectation.condition, part_during(expectation.during, scenario, outcome).outcome);
}

}  // namespace

bool Failure::is_hang() const { return finding.kind.name == checks::kHang.name; }

bool Failure::is_violation() const {
  return !finding.text.empty() && (spec == nullptr || spec->counts_findings());
}

std::string Failure::signature() const {
  return (spec != nullptr || expectation.that.empty() ||
          expectation.condition.metric == MetricId::signature) &&
                 is_violation()
             ? checks::signature_of(finding)
             : expectation.that;
}

std::string Failure::text() const {
  return is_violation() ? finding.text : fmt::format("{} fails: {}", expectation.that, why);
}

std::vector<Failure> failures_in(const ScenarioResult& evaluation, const scenario::Scenario& scenario,
                                 const metrics::Outcome& outcome) {
  std::vector<Failure> all;
  for (auto [expectation, evaluated] : std::views::zip(scenario.expectations, evaluation.expectations))
    if (evaluated.verdict == Verdict::fail)
      all.push_back({expectation, outcome.programs ? expectation.condition.spec : nullptr,
                     is_about_loss(expectation.condition), evaluated.why,
                     finding_for(expectation, scenario, outcome)});
  std::ranges::stable_sort(all, {}, [](const Failure& each) {
    return std::tuple(each.warns(), each.spec == nullptr ? 0 : -each.spec->priority, !each.is_loss);
  });
  return all;
}

/// A failed bound on lost versions is omitted if a check already has a finding about a loss, since both
/// describe the same bug.
std::vector<Failure> bugs_among(const std::vector<Failure>& failures, const scenario::Scenario& scenario,
                                const metrics::Outcome& outcome) {
  const checks::EvaluatedFindings evaluated_findings = checks::evaluate(scenario, outcome);
  const bool has_loss = std::ranges::any_of(evaluated_findings.all, [](const checks::EvaluatedFinding& each) {
    return each.spec->is_loss && each.status <= checks::FindingStatus::follows;
  });
  std::vector<Failure> bugs;
  std::set<std::string> signatures;
  for (Failure failure : failures) {
    if (failure.warns() || (failure.spec == nullptr && failure.is_loss && has_loss)) continue;
    bool has_findings = false;
    for (const checks::EvaluatedFinding& evaluated_finding : evaluated_findings.all) {
      if (evaluated_finding.spec != failure.spec || evaluated_finding.status > checks::FindingStatus::follows)
        continue;
      has_findings = true;
      if (evaluated_finding.status == checks::FindingStatus::follows ||
          !signatures.insert(checks::signature_of(evaluated_finding.finding)).second)
        continue;
      failure.finding = evaluated_finding.finding;
      failure.entry = evaluated_finding.entry;
      bugs.push_back(failure);
    }
    if (has_findings || !signatures.insert(failure.signature()).second) continue;
    if (scenario.search.known.contains(failure.signature())) failure.entry = failure.signature();
    bugs.push_back(failure);
  }
  std::stable_partition(bugs.begin(), bugs.end(), std::mem_fn(&Failure::is_new));
  return bugs;
}

std::vector<Failure> bugs_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  return bugs_among(failures_of(scenario, outcome), scenario, outcome);
}

std::vector<Failure> failures_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  return failures_in(evaluate(scenario, outcome), scenario, outcome);
}

std::optional<Failure> failure_with(const std::string& signature, const scenario::Scenario& scenario,
                                    const metrics::Outcome& outcome) {
  const std::vector<Failure> failures = failures_of(scenario, outcome);
  for (const std::vector<Failure>& all : {bugs_among(failures, scenario, outcome), failures})
    for (const Failure& each : all)
      if (checks::is_signature(signature, each.signature())) return each;
  const metrics::Finding* const finding = outcome.programs && !signature.empty()
                                              ? checks::finding_with(signature, outcome.programs->findings)
                                              : nullptr;
  return finding == nullptr ? std::nullopt : std::optional(Failure{.expectation = {}, .finding = *finding});
}

}  // namespace hearsay::verdict
