#include "verdict/evidence.hpp"

#include <fmt/format.h>

#include <ranges>

#include "base/check.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/writes_under_faults.hpp"

namespace hearsay::verdict {
namespace {

using metrics::FaultHits;

std::string cause_on_nodes(const FaultHits& fault, Duration first_publish) {
  if (fault.eligible == 0) return "it acted on no node";
  if (!fault.times.empty() && fault.times.front() > first_publish)
    return fmt::format(
        "it acted on {}, but no version was on its way then, so the commit rate cannot show its effect. "
        "Let it last longer, or give it optional = true",
        format_count(fault.eligible, "node"));
  return fmt::format("it acted on {}, but no version was on its way then; the first is published at {}",
                     format_count(fault.eligible, "node"), format_duration(first_publish));
}

std::string cause(const FaultHits& fault, const scenario::Fault& rule, Duration first_publish) {
  const Tick opens = rule.window.at;
  if (!fault.opened && scenario::has_trigger(rule)) {
    const bool has_roles = !scenario::roles_in(rule).empty();
    return fmt::format("{}{}{}", rule.when ? "no log line matched \"when\"" : "",
                       rule.when && has_roles ? ", or " : "", has_roles ? "no node had its role" : "");
  }
  if (!fault.opened) {
    return fmt::format("it never started (it starts at {}, after the end)", format_duration(opens));
  }
  if (rule.effect == scenario::Effect::misleads) return "no node looked up such a name while it lasted";
  if (rule.effect == scenario::Effect::connects)
    return "its nodes did not listen on such a TCP port while it lasted";
  if (rule.effect == scenario::Effect::hinders_disks)
    return fault.eligible == 0
               ? "its nodes made no such call on their own disks while it lasted"
               : fmt::format("its probability spared all {}", format_count(fault.eligible, "call"));
  if (fault.on_nodes) return cause_on_nodes(fault, first_publish);
  if (fault.eligible == 0) return "nothing matched it while it lasted";
  if (fault.expected_hits < static_cast<double>(fault.eligible)) {
    return fmt::format("{:.3g} hits were expected among {} eligible messages", fault.expected_hits,
                       fault.eligible);
  }
  return fmt::format("it had no effect on any of {} eligible messages", fault.eligible);
}

}  // namespace

void add_faults_without_hit(const scenario::Scenario& scenario, const metrics::Outcome& outcome,
                            ScenarioResult& evaluation) {
  HEARSAY_CHECK(scenario.faults.size() == outcome.faults.size(), "an outcome has evidence of every fault");
  for (auto [fault, rule] : std::views::zip(outcome.faults, scenario.faults)) {
    if (fault.off || rule.is_optional || fault.hit > 0) continue;
    evaluation.missed_faults[evaluation.reasons.size()] = fault.name;
    evaluation.reasons.push_back(fmt::format("fault {} never hit: {}", quote(fault.name),
                                             cause(fault, rule, scenario.publish.time_of(1))));
  }
  if (std::optional<std::string> why =
          outcome.programs ? checks::why_no_write_met(*outcome.programs, scenario) : std::nullopt;
      why && evaluation.missed_faults.empty())
    evaluation.reasons.push_back(std::move(*why));
}

std::vector<std::string> faults_with_implausible_hits(const metrics::Outcome& outcome) {
  constexpr double kRarest = 1e-9;
  std::vector<std::string> bugs;
  for (const FaultHits& fault : outcome.faults) {
    if (!fault.independent) continue;
    const double rarity = two_sided_chance(fault.hit, fault.eligible, fault.chance.value());
    if (rarity >= kRarest) continue;
    bugs.push_back(fmt::format(
        "fault {} hit {} of {} eligible messages ({}), but {} were expected at its probability of "
        "{}; such a difference has a probability of {:.2g}",
        quote(fault.name), fault.hit, fault.eligible,
        format_share(static_cast<double>(fault.hit) / static_cast<double>(fault.eligible)),
        fmt::format("{:.6g}", fault.expected_hits), format_share(*fault.chance), rarity));
  }
  return bugs;
}

}  // namespace hearsay::verdict
