#include "faults/played.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "faults/kinds.hpp"
#include "faults/selection.hpp"
#include "faults/wording.hpp"

namespace hearsay::faults {
namespace {

/// Whether a fault that takes random nodes down has drawn a node that was already down. The fault then hit a
/// substitute, so the first draw does not identify the nodes that it hit.
bool has_hit_substitute(const scenario::Fault& rule, const scenario::Scenario& scenario,
                        const metrics::RunLog& run_log) {
  if (kind_of(rule).takes_down == nullptr || !rule.has("nodes") ||
      !rule.get<scenario::Selector>("nodes").drawn_anew())
    return false;
  NodeSelection drawn(rule.get<scenario::Selector>("nodes"),
                      context_of(rule, scenario.seed, scenario.cluster.nodes), "nodes");
  return std::ranges::any_of(drawn.nodes(0), [&](NodeId node) {
    return std::ranges::none_of(run_log.processes, [&](const metrics::RunLog::ProcessRun& incarnation) {
      return incarnation.node == node && incarnation.starts <= rule.window.at &&
             incarnation.ends >= rule.window.at;
    });
  });
}

}  // namespace

scenario::Fault rule_of(const metrics::RunLog::Step& step, const scenario::Scenario& scenario) {
  scenario::Fault rule = scenario.faults.at(step.fault - 1U);
  rule.window.at = step.at;
  rule.when.reset();
  if (step.chosen.empty()) return rule;
  rule.window.every = 0;
  rule.role.clear();
  const std::vector<scenario::Selector*> selectors = scenario::selectors_in(rule);
  for (const auto& [place, nodes] : step.chosen) *selectors.at(place) = scenario::Selector::of_nodes(nodes);
  return rule;
}

std::string narration_of(const scenario::Fault& rule, const scenario::Scenario& scenario) {
  const std::string narration = templates_of(rule).narration;
  return narration.empty() || rule.effect == scenario::Effect::steps
             ? ""
             : FaultWording(rule, scenario).in(narration);
}

std::vector<Instruction> instructions_for(const metrics::RunLog& run_log, const scenario::Scenario& scenario,
                                          Tick end) {
  std::vector<Instruction> all;
  for (const metrics::RunLog::Step& step : run_log.steps) {
    if (step.at > end) continue;
    const scenario::Fault rule = rule_of(step, scenario);
    std::string text =
        FaultWording(rule, scenario, !has_hit_substitute(rule, scenario, run_log)).instruction() + '.';
    if (const std::optional<scenario::LogTrigger>& when = scenario.faults.at(step.fault - 1U).when)
      text += fmt::format(" This starts {} after a log line that matches {}.", format_duration(when->after),
                          quote(when->log));
    all.push_back({step.at, rule.name, std::move(text)});
  }
  std::ranges::stable_sort(all, {}, &Instruction::at);
  return all;
}

}  // namespace hearsay::faults
