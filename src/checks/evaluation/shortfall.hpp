#pragma once

// The rule for new writes. If delivery is promised, all must arrive. Otherwise each node's share is compared
// with the run without faults.

#include <optional>
#include <set>

#include "history/arrivals.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// How the last writes of a run fall short.
struct Shortfall {
  struct LowerShare {
    history::ArrivedShare now;
    double without_faults;
    bool is_of_reader;
  };

  history::MissedWrites wrong =
      {};  ///< These break the promise, or have a node that has become mute or deaf.
  std::optional<LowerShare> lower = {};  ///< The lowest share that is clearly lower, but not 0.
  std::set<NodeId> cut_off =
      {};  ///< These are mute or deaf, but a node does not do clearly better without faults.
};

/// Whether a lost version is a failure.
bool demands_delivery(const scenario::Scenario& scenario);

/// Whether a lost version is a new failure.
bool promises_delivery(const scenario::Scenario& scenario);

/// Without `fault_free`, it compares with a run that loses nothing.
Shortfall shortfall_of(const scenario::Scenario& scenario, const history::Arrivals& arrivals,
                       const std::optional<history::FaultFreeWrites>& fault_free);

}  // namespace hearsay::checks
