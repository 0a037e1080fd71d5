#include "verdict/failure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>

#include "checks/flaws.hpp"
#include "checks/judge.hpp"
#include "checks/kinds.hpp"
#include "checks/same_failure.hpp"
#include "checks/signature.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::verdict {
namespace {

bool is_about_loss(const Condition& condition) {
  if (condition.figure != nullptr) return condition.figure->is_loss;
  const bool wants_few = !condition.is_lower_bound();
  return condition.metric == Metric::lost
             ? wants_few
             : condition.metric == Metric::commit_rate && !condition.within && !wants_few;
}

/// A check of programs may know why a version is lost.
metrics::Finding first_loss(const metrics::Outcome& outcome) {
  if (outcome.programs)
    for (const metrics::Finding& finding : checks::mistakes_in(*outcome.programs))
      if (checks::figure_named(finding.figure)->is_loss) return finding;
  const auto lost = std::ranges::find(outcome.versions, metrics::End::lost, &metrics::VersionRecord::end);
  if (lost == outcome.versions.end()) return {};
  return {
      .run = lost->run,
      .text = fmt::format("version {} reaches {} of {} nodes", lost->version, lost->holding, lost->required)};
}

metrics::Finding finding_for(const Condition& condition, const metrics::Outcome& outcome) {
  if (condition.figure != nullptr && outcome.programs) {
    const std::vector<metrics::Finding> all = outcome.programs->findings_of(condition.figure->name);
    return all.empty() ? metrics::Finding() : all.front();
  }
  if (condition.metric == Metric::signature && outcome.programs)
    if (const metrics::Finding* const own = checks::finding_with(condition.field, outcome.programs->findings))
      return *own;
  if (is_about_loss(condition)) return first_loss(outcome);
  if (condition.metric != Metric::commit_latency || outcome.versions.empty()) return {};
  const auto slowest =
      std::ranges::max_element(outcome.versions, {}, [](const metrics::VersionRecord& version) {
        return version.committed == kNever ? kNever : version.committed - version.published;
      });
  return {.run = slowest->run, .version = slowest->version};
}

}  // namespace

bool Failure::is_hang() const { return finding.flaw.kind == checks::kHang.kind; }

bool Failure::is_mistake() const {
  return !finding.text.empty() && (figure == nullptr || figure->counts_findings());
}

std::string Failure::signature() const {
  return (figure != nullptr || expectation.that.empty() ||
          expectation.condition.metric == Metric::signature) &&
                 is_mistake()
             ? checks::signature_of(finding)
             : expectation.that;
}

std::string Failure::text() const {
  return is_mistake() ? finding.text : fmt::format("{} fails: {}", expectation.that, why);
}

std::vector<Failure> failures_in(const Judgement& judgement, const scenario::Scenario& scenario,
                                 const metrics::Outcome& outcome) {
  std::vector<Failure> all;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (judgement.expectations[i].verdict == Verdict::fail)
      all.push_back({scenario.expectations[i],
                     outcome.programs ? scenario.expectations[i].condition.figure : nullptr,
                     is_about_loss(scenario.expectations[i].condition), judgement.expectations[i].why,
                     finding_for(scenario.expectations[i].condition, outcome)});
  std::ranges::stable_sort(all, {}, [](const Failure& each) {
    return std::tuple(each.warns(), each.figure == nullptr ? 0 : -each.figure->gravity, !each.is_loss);
  });
  return all;
}

/// A bound on lost versions adds nothing to a finding that tells of one.
std::vector<Failure> bugs_among(const std::vector<Failure>& failures, const scenario::Scenario& scenario,
                                const metrics::Outcome& outcome) {
  const checks::Rulings rulings = checks::judge(scenario, outcome);
  const bool has_loss = std::ranges::any_of(rulings.all, [](const checks::Ruling& each) {
    return each.figure->is_loss && each.standing <= checks::Standing::follows;
  });
  std::vector<Failure> bugs;
  std::set<std::string> signatures;
  for (Failure failure : failures) {
    if (failure.warns() || (failure.figure == nullptr && failure.is_loss && has_loss)) continue;
    bool has_findings = false;
    for (const checks::Ruling& ruling : rulings.all) {
      if (ruling.figure != failure.figure || ruling.standing > checks::Standing::follows) continue;
      has_findings = true;
      if (ruling.standing == checks::Standing::follows ||
          !signatures.insert(checks::signature_of(ruling.finding)).second)
        continue;
      failure.finding = ruling.finding;
      failure.entry = ruling.entry;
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
  return failures_in(judge(scenario, outcome), scenario, outcome);
}

std::optional<Failure> failure_with(const std::string& signature, const scenario::Scenario& scenario,
                                    const metrics::Outcome& outcome) {
  const std::vector<Failure> failures = failures_of(scenario, outcome);
  for (const std::vector<Failure>& all : {bugs_among(failures, scenario, outcome), failures})
    for (const Failure& each : all)
      if (scenario::is_masked_form(signature, each.signature())) return each;
  const metrics::Finding* const finding = outcome.programs && !signature.empty()
                                              ? checks::finding_with(signature, outcome.programs->findings)
                                              : nullptr;
  return finding == nullptr ? std::nullopt : std::optional(Failure{.expectation = {}, .finding = *finding});
}

}  // namespace hearsay::verdict
