#include "checks/unobserved.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>

#include "base/formatting.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {

void note_unobserved(metrics::ProgramResult& run_result, const std::string& why) {
  if (run_result.description_error.empty()) run_result.description_error = why;
}

void note_unobserved(metrics::ProgramResult& run_result, const scenario::Scenario& scenario,
                     std::string_view metric, const std::string& why) {
  run_result.cannot_evaluate(metric, why);
  if (status_of_count(1, *metric_named(metric), scenario) == FindingStatus::fails)
    note_unobserved(
        run_result,
        fmt::format(
            R"({}. Or let that check only warn: expect = [{{ that = "{} == 0", severity = "warn" }}])", why,
            metric));
}

bool may_lose_unsynced_writes(const scenario::Scenario& scenario) {
  return !scenario.programs.durable ||
         (expectation_on(kUnsynced, scenario) != nullptr &&
          status_of_count(1, *metric_named(kUnsynced), scenario) != FindingStatus::fails);
}

void note_power_failure_damage(const scenario::Scenario& scenario, metrics::ProgramResult& run_result) {
  if (expectation_on(kUnsynced, scenario) != nullptr) return;
  std::uint64_t lost_writes = 0;
  std::set<NodeId> broken_nodes;
  for (const metrics::Finding& each : run_result.findings_of(kUnsynced)) {
    const MetricSpec* const metric = each.tolerated ? metric_named(each.tolerated->metric) : nullptr;
    if (metric == nullptr || status_of_count(1, *metric, scenario) != FindingStatus::fails) continue;
    // A wrong membership view does not show that a node is destroyed. The view may only be slow to recover,
    // since a run does not wait longer for a tolerated finding.
    if (std::ranges::contains(each.scope.symptoms, metrics::Symptom::peer_view)) continue;
    if (metric->name == kGone || metric->name == kUndone)
      lost_writes += scenario.programs.durable ? 1U : 0U;
    else if (!metric->is_loss && metric->name != kDiverged)
      broken_nodes.insert(each.node);
  }
  if (lost_writes == 0 && broken_nodes.empty()) return;
  note_unobserved(
      run_result,
      fmt::format(
          R"({}, and the description does not say whether that may happen. If it must not, add {{ that = "unsynced == 0" }} to "expect". If it may, add {{ that = "unsynced == 0", severity = "warn" }})",
          broken_nodes.empty() ? fmt::format("a loss of power has taken {} from all nodes",
                                             format_count(lost_writes, "acknowledged write"))
                               : fmt::format("{} did not recover from a loss of power",
                                             format_count(broken_nodes.size(), "node"))));
}

}  // namespace hearsay::checks
