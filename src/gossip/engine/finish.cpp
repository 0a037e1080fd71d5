#include "gossip/engine/finish.hpp"

#include <algorithm>

#include "faults/heal.hpp"

namespace hearsay::engine {

metrics::CommitCounter make_commit_counter(const scenario::Scenario& scenario) {
  const bool all = scenario.cluster.commit == scenario::CommitRule::all;
  metrics::CommitCounter commit_counter(
      scenario.cluster.nodes, all ? metrics::RequiredNodes::every_node : metrics::RequiredNodes::nodes_up,
      scenario.publish.deadline);
  if (scenario::expects_recovery(scenario))
    commit_counter.measure_recovery(
        faults::outage(scenario).value_or(faults::Outage{.begins = 0, .heals = 0}).begins);
  return commit_counter;
}

Tick heal_time_of(const scenario::Scenario& scenario) {
  if (!scenario::expects_recovery(scenario) && !scenario::expects_convergence(scenario)) return kNever;
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  return outage ? outage->heals : kNever;
}

Progress progress_of(const metrics::CommitCounter& commit_counter, Tick now, Tick end) {
  return {.now = now,
          .end = end,
          .published = commit_counter.count_opened(),
          .committed = commit_counter.commits(),
          .sent = commit_counter.messages().sent,
          .in_flight = commit_counter.messages().in_flight};
}

metrics::Outcome finish(const scenario::Scenario& scenario, const Network& network,
                        metrics::CommitCounter& commit_counter, Tick now, bool interrupted) {
  metrics::Outcome outcome;
  outcome.world = "sim";
  outcome.seed = scenario.seed;
  outcome.nodes = scenario.cluster.nodes;
  outcome.duration = now;
  outcome.interrupted = interrupted;
  outcome.faults = network.faults().hits(now);
  if (std::ranges::any_of(outcome.faults, &metrics::FaultHits::shared))
    outcome.unit = metrics::SamplingUnit::run;
  commit_counter.close(now, interrupted, outcome);
  outcome.phases = network.by_phase();
  return outcome;
}

}  // namespace hearsay::engine
