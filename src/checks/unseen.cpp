#include "checks/unseen.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {

void note_unseen(metrics::ProgramResult& found, const std::string& why) {
  if (found.description_error.empty()) found.description_error = why;
}

void note_unseen(metrics::ProgramResult& found, const scenario::Scenario& scenario, std::string_view metric,
                 const std::string& why) {
  found.cannot_judge(metric, why);
  if (status_of_count(1, *metric_named(metric), scenario) == FindingStatus::fails)
    note_unseen(
        found, fmt::format(
                   R"({}. Or let that check only warn: expect = [{{ that = "{} == 0", severity = "warn" }}])",
                   why, metric));
}

bool may_lose_unsynced_writes(const scenario::Scenario& scenario) {
  return !scenario.programs.durable ||
         (expectation_on(kUnsynced, scenario) != nullptr &&
          status_of_count(1, *metric_named(kUnsynced), scenario) != FindingStatus::fails);
}

void note_blackout(const scenario::Scenario& scenario, metrics::ProgramResult& found) {
  const auto lost = std::ranges::count_if(found.findings, [&](const metrics::Finding& each) {
    return each.metric == kUnsynced && each.excused &&
           (each.excused->metric == kGone || each.excused->metric == kUndone) &&
           status_of_count(1, *metric_named(each.excused->metric), scenario) == FindingStatus::fails;
  });
  if (lost > 0 && scenario.programs.durable && expectation_on(kUnsynced, scenario) == nullptr)
    note_unseen(
        found,
        fmt::format(
            R"(a loss of power has taken {} from all nodes, and the description does not say whether that may happen. If it must not, add {{ that = "unsynced == 0" }} to "expect". If it may, add {{ that = "unsynced == 0", severity = "warn" }})",
            format_count(static_cast<std::uint64_t>(lost), "acknowledged write")));
}

}  // namespace hearsay::checks
