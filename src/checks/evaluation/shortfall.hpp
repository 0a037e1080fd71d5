#pragma once

// The rule for the new writes that clients make after the final read. If the scenario promises delivery, all
// of them must arrive. Otherwise, the fraction that arrives for each node is compared with a fault-free
// reference run.

#include <optional>
#include <set>

#include "history/arrivals.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The ways in which the new writes of a run failed to arrive.
struct Shortfall {
  struct LowerShare {
    history::ArrivedShare now;
    double without_faults;
    bool is_of_reader;
  };

  /// The (writer, reader) pairs whose missing writes are a failure: the scenario promises delivery, or none
  /// of the writer's writes reach any node, or the reader receives no writes at all.
  history::MissedWrites wrong = {};
  /// Among the nodes for which some writes arrive, but significantly fewer than without faults: the one with
  /// the lowest fraction.
  std::optional<LowerShare> lower = {};
  /// The nodes whose writes reach no peer, or that receive none, if that is not significantly worse than
  /// without faults.
  std::set<NodeId> cut_off = {};
};

/// Whether a lost write is a failure in this scenario.
bool demands_delivery(const scenario::Scenario& scenario);

/// Whether a lost write is a failure, and no entry of [[known]] accepts it.
bool promises_delivery(const scenario::Scenario& scenario);

/// Applies the rule to the new writes in `arrivals`. If `fault_free` is empty, it compares with a run that
/// loses nothing.
Shortfall shortfall_of(const scenario::Scenario& scenario, const history::Arrivals& arrivals,
                       const std::optional<history::FaultFreeWrites>& fault_free);

}  // namespace hearsay::checks
