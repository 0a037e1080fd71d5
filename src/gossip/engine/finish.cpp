#include "gossip/engine/finish.hpp"

#include <algorithm>

#include "faults/heal.hpp"

namespace hearsay::engine {

metrics::Ledger make_ledger(const scenario::Scenario& scenario) {
  const bool all = scenario.cluster.commit == scenario::CommitRule::all;
  metrics::Ledger ledger(scenario.cluster.nodes,
                         all ? metrics::Required::every_node : metrics::Required::nodes_up,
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

Progress progress_of(const metrics::Ledger& ledger, Tick now, Tick end) {
  return {.now = now,
          .end = end,
          .published = ledger.opened(),
          .committed = ledger.commits(),
          .sent = ledger.messages().sent,
          .in_flight = ledger.messages().in_flight};
}

metrics::Outcome finish(const scenario::Scenario& scenario, const Network& network, metrics::Ledger& ledger,
                        Tick now, bool interrupted) {
  metrics::Outcome outcome;
  outcome.world = "sim";
  outcome.seed = scenario.seed;
  outcome.nodes = scenario.cluster.nodes;
  outcome.duration = now;
  outcome.interrupted = interrupted;
  outcome.faults = network.faults().evidence(now);
  if (std::ranges::any_of(outcome.faults, &metrics::Evidence::shared)) outcome.unit = metrics::Unit::run;
  ledger.close(now, interrupted, outcome);
  outcome.phases = network.by_phase();
  return outcome;
}

}  // namespace hearsay::engine
