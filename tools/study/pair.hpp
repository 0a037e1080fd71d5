#pragma once

// One scenario, run in the live and in the simulated world.

#include <cstdint>
#include <optional>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::study {

struct Pair {
  scenario::Scenario scenario;
  metrics::Outcome live;   ///< all runs, merged
  metrics::Outcome sim;    ///< the same
  std::uint32_t same = 0;  ///< runs in which both worlds had the same learnings, commits, sends and hits
  std::uint32_t same_nodes = 0;  ///< runs in which at least the same nodes learned the same versions
};

/// Runs `scenario` under `repeat` seeds in each world. repeat >= 1.
Pair run_pair(const scenario::Scenario& scenario, std::uint32_t repeat);

/// Whether both worlds must agree in every run. That is so if all faults are losses and delays that last from
/// start to end: then it does not depend on time what they hit.
bool must_agree(const scenario::Scenario& scenario);

}  // namespace hearsay::study
