#pragma once

// Hand-made scenarios and outcomes to judge.

#include <string>
#include <utility>
#include <vector>

#include "checks/kinds.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

inline scenario::Scenario expecting(const std::vector<std::string>& texts) {
  scenario::Scenario scenario;
  scenario.cluster.nodes = 10;
  for (const std::string& text : texts) {
    scenario.expectations.push_back(scenario::expectation_that(
        text, Location{"x.toml", 31, 9}, {"wifi", "bad wifi", "loss", "split"}, checks::metric_specs()));
  }
  return scenario;
}

inline metrics::VersionRecord committed_after(Duration latency, std::uint32_t run = 0) {
  metrics::VersionRecord version;
  version.run = run;
  version.end = metrics::VersionEnd::committed;
  version.committed = latency;
  version.required = version.holding = 10;
  version.deliveries = 10;
  return version;
}

inline metrics::VersionRecord lost(std::uint32_t run = 0) {
  metrics::VersionRecord version;
  version.run = run;
  version.end = metrics::VersionEnd::lost;
  version.required = 10;
  version.holding = 9;
  version.deliveries = 9;
  return version;
}

/// `committed` versions that took a second each, and `missing` lost ones, all of `run`.
inline void add(metrics::Outcome& outcome, std::uint64_t committed, std::uint64_t missing,
                std::uint32_t run = 0) {
  outcome.versions.insert(outcome.versions.end(), committed, committed_after(kSecond, run));
  outcome.versions.insert(outcome.versions.end(), missing, lost(run));
}

inline metrics::Outcome outcome_of(std::uint64_t committed, std::uint64_t missing) {
  metrics::Outcome outcome;
  outcome.world = "live";
  outcome.nodes = 10;
  add(outcome, committed, missing);
  return outcome;
}

inline ExpectationResult judge_one(const std::string& that, const metrics::Outcome& outcome) {
  return evaluate(expecting({that}), outcome).expectations.at(0);
}

/// A result with one fault, whose scenario and evidence agree.
inline std::pair<scenario::Scenario, metrics::Outcome> with_fault(const metrics::FaultHits& evidence,
                                                                  Tick at = 0) {
  scenario::Scenario scenario = expecting({});
  scenario::Fault fault;
  fault.name = evidence.name;
  fault.kind = evidence.kind;
  fault.window.at = at;
  scenario.faults.push_back(fault);
  metrics::Outcome outcome = outcome_of(20, 0);
  outcome.faults.push_back(evidence);
  return {scenario, outcome};
}

}  // namespace hearsay::verdict
