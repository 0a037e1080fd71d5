#include "run/finish.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "base/memory.hpp"
#include "faults/heal.hpp"

namespace hearsay::run {
namespace {

/// How many versions nodes send at the same time, at the least.
double versions_at_once(const scenario::Scenario& scenario) {
  const auto versions = static_cast<double>(scenario.publish.versions);
  if (!scenario.gossip.has("rounds") || versions == 1) return 1;
  const double sending = static_cast<double>(scenario.gossip.get<std::uint64_t>("rounds")) *
                         static_cast<double>(scenario.gossip.get<Duration>("interval"));
  const auto interval = static_cast<double>(std::max<Duration>(scenario.publish.interval, 1));
  return std::clamp(sending / interval, 1.0, versions);
}

}  // namespace

void need_memory(const scenario::Scenario& scenario, double a_node, double a_holder) {
  constexpr double kGibibyte = 1024.0 * 1024 * 1024;
  const double nodes = scenario.cluster.nodes;
  const double versions = versions_at_once(scenario);
  const double needed = nodes * (a_node + versions * a_holder);
  static const double there_is = memory_in_bytes();
  if (needed <= there_is) return;
  throw CannotRun(fmt::format(
      "{} nodes that send {:.0f} version{} at the same time need about {:.0f} GiB of memory, "
      "and this machine has {:.1f} GiB; lower cluster.nodes, or raise publish.interval",
      scenario.cluster.nodes, versions, versions > 1 ? "s" : "", needed / kGibibyte, there_is / kGibibyte));
}

measure::Ledger make_ledger(const scenario::Scenario& scenario) {
  const bool all = scenario.cluster.commit == scenario::CommitRule::all;
  measure::Ledger ledger(scenario.cluster.nodes,
                         all ? measure::Required::every_node : measure::Required::nodes_up,
                         scenario.publish.deadline);
  if (scenario::asks_recovery(scenario))
    ledger.ask_recovery(faults::outage(scenario).value_or(faults::Outage{.begins = 0, .heals = 0}).begins);
  return ledger;
}

Tick heal_of(const scenario::Scenario& scenario) {
  if (!scenario::asks_recovery(scenario) && !scenario::asks_convergence(scenario)) return kNever;
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  return outage ? outage->heals : kNever;
}

Progress progress_of(const measure::Ledger& ledger, Tick now, Tick end) {
  return {.now = now,
          .end = end,
          .published = ledger.opened(),
          .committed = ledger.commits(),
          .sent = ledger.messages().sent,
          .in_flight = ledger.messages().in_flight};
}

measure::Outcome finish(const scenario::Scenario& scenario, const Network& network, measure::Ledger& ledger,
                        Tick now, bool interrupted) {
  measure::Outcome outcome;
  outcome.world = "sim";
  outcome.seed = scenario.seed;
  outcome.nodes = scenario.cluster.nodes;
  outcome.duration = now;
  outcome.interrupted = interrupted;
  outcome.faults = network.faults().evidence(now);
  if (std::ranges::any_of(outcome.faults, &measure::Evidence::shared)) outcome.unit = measure::Unit::run;
  ledger.close(now, interrupted, outcome);
  outcome.phases = network.by_phase();
  return outcome;
}

}  // namespace hearsay::run
