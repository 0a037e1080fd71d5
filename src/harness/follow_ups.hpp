#pragma once

// All further runs that Hearsay makes of a scenario, and why.
//
// A question is a scenario that differs from another one only in what it asks. Each function below takes the
// scenario of the run that has left the question open, and returns the one that answers it. The work of that
// run counts under the name of the function.

#include <cstdint>
#include <optional>
#include <set>

#include "base/message_batch.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness::follow_ups {

using scenario::Scenario;

/// Whether a run is itself a follow-up run. It then starts only those that it cannot do without.
inline bool is_follow_up(const Scenario& scenario) {
  return scenario.plan.limits.follow_up_level == scenario::FollowUpLevel::least;
}

// ---- Yardsticks have no faults. A run asks for most of them while its cluster is still up, since the answer
// ---- decides how long it watches (execution.cpp).

/// Is the traffic a storm, or does a node grow? The cluster has this size and the same links. It has either
/// no writes, or the same ones and at least the age that ours has at this time of its run.
Scenario fault_free_traffic(const Scenario& parent, NodeId nodes, bool has_writes, Duration age,
                            std::optional<std::uint64_t> budget = {});

/// A node refuses writes. How many nodes take one at all?
Scenario fault_free_writers(const Scenario& parent);

/// New writes are lost or slow. Where do they arrive within this wait, and how soon?
Scenario fault_free_writes(const Scenario& parent, Duration wait);

/// A write shows late, or twice. Has the program made such a number itself by this time?
Scenario fault_free_numbers(const Scenario& parent, Tick until);

/// A restart has lost writes. Do the nodes serve any again after a restart, and which files do they sync?
Scenario fault_free_files(const Scenario& parent, bool has_writes);

/// Clients have seen nothing. Is the description wrong, or are the faults to blame?
Scenario fault_free_reads(const Scenario& parent);

// ---- Controls test a cause under the same seed, and last as long as the run with all faults.

/// Does a finding need its excuse (`without_tolerance`), or the faults that it blames
/// (`without_attributed_faults`)? The `harmless` faults stay, but a node that goes down keeps its address and
/// its files. The run without any fault also shows which lines of a log come only with a failure.
Scenario without_tolerance(const Scenario& parent, const std::set<FaultId>& gone,
                           const std::set<FaultId>& harmless);
Scenario without_attributed_faults(const Scenario& parent, const std::set<FaultId>& gone);

// ---- A finished run leaves these open (seed_runner.cpp). The answer to the first three may stand in for it.

/// A Maelstrom program lacks writes. Is it only slow? It gets as long as in a timed run.
Scenario longer_recovery_period(Scenario parent);

/// Reads that measure latency may make a Maelstrom program converge. Does it pass without them?
Scenario untimed(Scenario parent);

/// Nothing shows that the nodes store their writes. Does the run pass with durable = false?
Scenario in_memory(Scenario parent);

/// A certificate is not yet valid. Does the run pass at this date?
Scenario later_date(Scenario parent, std::int64_t date);

/// Does the failure repeat exactly? The same run also gives logs, or stops for a debugger.
Scenario replay(Scenario parent);

/// Where was the program when it crashed or hung? The run ends after the last of these.
Scenario stacks(Scenario parent, std::vector<scenario::TracedExit> ends, bool has_hang);

// ---- A search confirms each new failure (search/confirm.cpp).

/// Does it come without an early end, too?
Scenario full_ending(Scenario parent);

/// Does this node outlast the full bound of a hang, or does it only compute long?
Scenario confirm_hang(Scenario parent, NodeId node);

/// Does time mend it? The scenario has the longer quiet time already.
Scenario longer_wait(Scenario parent);

/// Is it an earlier bug? The scenario has milder faults already (search/mildest_faults.cpp).
Scenario milder_faults(Scenario parent);

// ---- The minimizer and the report vary a failing scenario (triage/shrink.cpp, passing_run.cpp).

/// Which failure is to be shrunk?
Scenario original(Scenario failing);

/// Does a smaller scenario still show the failure that these limits want?
Scenario candidate(Scenario smaller, scenario::RunLimits limits);

/// What is the story of the smallest one? A hang of a server has `limits` that end the run there.
Scenario smallest(Scenario found, scenario::RunLimits limits = {});

/// Does a similar scenario pass, so that the report can show where the two runs part?
Scenario nearest_pass(Scenario similar, bool has_short_hangs);

}  // namespace hearsay::harness::follow_ups
