#include "search/suite/program_under_test.hpp"

#include <array>
#include <string_view>

#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "search/suite/profile.hpp"
#include "workload/kinds.hpp"

namespace hearsay::search {
namespace {

using Zero = checks::MetricSpec::Zero;

/// Whether the program may lose single writes even without faults. A known server may not. Neither may a
/// counter, since its sum does not show whose writes have arrived.
bool may_lose_without_faults(const ProgramUnderTest& program) {
  return !program.is_known_server && !workload::kind_named(program.workload).is_sum();
}

void sort_expectations(const scenario::Scenario& scenario, ProgramUnderTest& program) {
  std::vector<const checks::MetricSpec*> of_fault_free =
      checks::metrics_that_are(Zero::without_faults, scenario);
  for (const scenario::Expectation& each : scenario.expectations) {
    const checks::MetricSpec* const metric = each.during.empty() ? each.condition.spec : nullptr;
    if (metric == nullptr || !metric->counts_findings()) program.left_out.push_back(each.that);
    if (metric == nullptr || metric->zero == Zero::never) continue;
    std::erase(of_fault_free, metric);
    if (each.source == scenario::Expectation::Source::written) program.expectations.push_back(each);
  }
  for (const checks::MetricSpec* metric : of_fault_free)
    program.expectations.push_back(scenario::expectation_of_none(*metric));
}

}  // namespace

const TestProfile& ProgramUnderTest::profile() const {
  static const std::array table = {maelstrom_profile(), server_profile()};
  return table.at(static_cast<std::size_t>(file.programs.transport));
}

Duration ProgramUnderTest::recovery_period() const {
  return std::max(profile().recovery_period, file.clients.recovery_period.value_or(0));
}

bool expects_only_a_warning(const ProgramUnderTest& program, std::string_view metric) {
  return std::ranges::any_of(program.expectations, [metric](const scenario::Expectation& each) {
    return each.severity == scenario::Severity::warn && each.condition.spec->name == metric;
  });
}

bool ProgramUnderTest::promises_delivery() const { return !expects_only_a_warning(*this, checks::kMissing); }

ProgramUnderTest program_of(const scenario::Scenario& scenario) {
  const scenario::ProgramConfig& programs = scenario.programs;
  ProgramUnderTest program = {.command = programs.command, .workload = programs.workload, .file = scenario};
  const scenario::Table& written = *scenario.written;
  program.keys = written["nodes"].table();
  program.crash = programs.durable && !programs.is_durable_by_default;
  for (const std::string_view key : {"command", "speaks", "workload", "logs"}) program.keys.erase(key);
  if (written["cluster"].table().find("nodes") != nullptr || !programs.groups.empty() ||
      !scenario.cluster.groups.empty())
    program.nodes = scenario.cluster.nodes;
  sort_expectations(scenario, program);
  return program;
}

std::vector<scenario::Expectation> expectations_of(const ProgramUnderTest& program, bool has_faults,
                                                   bool has_versions) {
  std::vector<scenario::Expectation> all = program.expectations;
  std::erase_if(all, [&](const scenario::Expectation& each) {
    const checks::MetricSpec& metric = *each.condition.spec;
    if (!has_versions && (metric.timeline == checks::MetricSpec::TimelineKind::version)) return true;
    if (metric.is_loss)
      return !has_faults && each.severity == scenario::Severity::warn && !may_lose_without_faults(program);
    return has_faults && metric.zero == Zero::without_faults;
  });
  return all;
}

std::vector<const scenario::MetricSpec*> demands_of(const ProgramUnderTest& program, bool has_faults) {
  const bool allows_losses =
      !program.promises_delivery() || expects_only_a_warning(program, checks::kDiverged);
  std::vector<const scenario::MetricSpec*> all;
  if (!has_faults && allows_losses && may_lose_without_faults(program))
    all.push_back(checks::metric_named(checks::kUndelivered));
  if (program.crash && program.file.programs.owned) all.push_back(checks::metric_named(checks::kForgotten));
  return all;
}

}  // namespace hearsay::search
