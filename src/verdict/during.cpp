#include "verdict/during.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "scenario/phase.hpp"
#include "verdict/run_values.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Outcome;
using metrics::VersionRecord;

}  // namespace

bool counts_messages(const Condition& condition) {
  return condition.metric == MetricId::messages && !condition.is_ratio();
}

std::optional<std::string> not_of_a_phase(const Condition& condition) {
  switch (condition.metric) {
    case MetricId::fault:
      return "\"during\" does not work with faults: they count only while they last";
    case MetricId::recovery:
      return "\"during\" does not work with recovery, which begins when all faults have ended";
    case MetricId::signature:
      return "\"during\" does not work with \"absent\"";
    case MetricId::of_check:
      return fmt::format("\"during\" does not work with {}: it is measured over the whole run",
                         condition.spec->name);
    case MetricId::converged:
    case MetricId::staleness:
      return "\"during\" does not work with converged and staleness: they are measured over the whole run";
    case MetricId::messages:
      if (message_field(condition.field).by_phase) return {};
      return fmt::format(
          "\"during\" does not work with messages.{}, only with messages.sent, dropped, duplicated, delayed, "
          "per_version and redundancy",
          condition.field);
    default:
      return {};
  }
}

PhaseOutcome part_during(const std::string& name, const scenario::Scenario& scenario,
                         const Outcome& outcome) {
  std::vector<scenario::Window> windows;  // The phase's window in each run, which may depend on the seed.
  scenario::Scenario of_run = scenario;
  for (std::uint32_t run = 0; run < outcome.runs; ++run) {
    scenario::set_seed(of_run, outcome.seed + run);
    windows.push_back(named(scenario::phases(of_run), name).window);
  }
  const metrics::PhaseMessages& messages = named(outcome.phases, name);
  Outcome part = outcome;
  std::erase_if(part.versions, [&](const VersionRecord& version) {
    return !windows.at(version.run).open(version.published);
  });
  part.messages = {};
  for (const VersionRecord& version : part.versions) part.messages.sent += version.sent;
  const metrics::Summary summary = metrics::summarize(part);
  part.messages.sent = messages.sent;
  part.messages.dropped = messages.dropped;
  part.messages.duplicated = messages.duplicated;
  part.messages.delayed = messages.delayed;
  return {std::move(part), summary};
}

}  // namespace hearsay::verdict
