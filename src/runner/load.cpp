#include "runner/load.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "runner/worlds.hpp"
#include "verdict/during.hpp"
#include "verdict/verdict.hpp"
#include "workload/kinds.hpp"

namespace hearsay::runner {
namespace {

scenario::Registry make_known() {
  scenario::Registry known;
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  for (const protocol::Kind& kind : protocol::protocols()) known.protocols.push_back(kind.declaration);
  known.presets = protocol::presets();
  known.workloads = workload::known_workloads();
  for (const checks::Kind& kind : checks::kinds()) known.keys_of_checks.append_range(kind.keys);
  known.zero_metrics = [](const scenario::Scenario& scenario) {
    std::vector<const checks::MetricSpec*> all =
        checks::metrics_that_are(checks::MetricSpec::Zero::always, scenario);
    // Each metric in `all` becomes an implicit expectation that it is zero, and stored results identify an
    // expectation by its index. So `kUndelivered` goes last, where it shifts the index of no other one.
    if (scenario.programs.server && scenario::has_last_writes(scenario) && !scenario.faults.empty())
      all.push_back(checks::metric_named(checks::kUndelivered));
    return all;
  };
  known.metrics = checks::metric_specs();

  for (const WorldKind& world : worlds()) known.worlds.push_back(world.name);
  return known;
}

/// Returns why a run of the scenario could never measure the metric `recovery`, or nothing if it can.
std::optional<std::string> unobserved_recovery(const scenario::Scenario& scenario) {
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  if (!outage)
    return "no fault ends: recovery needs a fault that ends (\"for\" or \"until\") or restarts its nodes, "
           "and does not repeat";
  const Tick last = scenario::last_deadline(scenario);
  if (outage->heals <= last) return {};
  return fmt::format(
      "the faults end at {} or later, after the last deadline at {}, so the run cannot show a recovery",
      format_duration(outage->heals), format_duration(last));
}

/// Adds a problem for each reason why `expectation` cannot be evaluated in this scenario.
void check(const scenario::Scenario& scenario, const scenario::Expectation& expectation,
           std::vector<InputProblem>& problems) {
  const verdict::Condition& condition = expectation.condition;
  if (const auto why = verdict::not_of_a_phase(condition); why && expectation.during_at)
    problems.push_back({*expectation.during_at, *why});
  const bool is_of_values =
      condition.metric == verdict::MetricId::converged || condition.metric == verdict::MetricId::staleness;
  if (is_of_values && scenario.publish.entries == 0 && !scenario::is_map(scenario))
    problems.push_back(
        {expectation.where,
         scenario.programs.command.empty()
             ? "no version has a value to serve; set \"entries\" in [publish], such as entries = 1"
             : "only a built-in protocol has keys and values, or a server whose \"write\" has {key}; "
               "\"missing == 0\" says that all nodes eventually have all writes"});
  if (condition.spec != nullptr && !is_of_values)
    if (const std::optional<std::string_view> why = checks::why_not(*condition.spec, scenario))
      problems.push_back({expectation.where, std::string(*why)});
  if (condition.metric == verdict::MetricId::signature && scenario.programs.command.empty())
    problems.push_back(
        {expectation.where, "\"absent\" needs [nodes]: only the failures of programs have signatures"});
  if (condition.metric != verdict::MetricId::recovery) return;
  if (const auto why = unobserved_recovery(scenario)) problems.push_back({expectation.where, *why});
}

}  // namespace

const scenario::Registry& known() {
  static const scenario::Registry known = make_known();
  return known;
}

scenario::Scenario load_text(const std::string& text, const std::string& file,
                             const std::vector<std::string>& settings) {
  scenario::Scenario scenario = scenario::read_text(text, file, known(), settings);
  validate(scenario);
  return scenario;
}

void validate(const scenario::Scenario& scenario) {
  std::vector<InputProblem> problems = faults::problems(scenario);
  for (const scenario::Expectation& expectation : scenario.expectations)
    check(scenario, expectation, problems);

  if (!problems.empty()) throw InputError(std::move(problems));
}

}  // namespace hearsay::runner
