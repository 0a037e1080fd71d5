#pragma once

// The list of all follow-up runs, and the reason for each.
//
// A follow-up run is a variation of a scenario that resolves something which an earlier run left open. Each
// function below takes the scenario of that earlier run, and returns the scenario of the follow-up run. Its
// comment gives the situation, and what the run finds out. The function also sets `RunLimits::name`, under
// which the run's work is counted.

#include <cstdint>
#include <optional>
#include <set>

#include "base/message_batch.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness::follow_ups {

using scenario::Scenario;

/// Whether a run is itself a follow-up run. Such a run starts only the follow-up runs that it cannot do
/// without.
inline bool is_follow_up(const Scenario& scenario) {
  return scenario.plan.limits.follow_up_level == scenario::FollowUpLevel::least;
}

// ---- Reference runs have no faults, and show what is normal for the program. Most are started while the
// main run's cluster is still up, since their result decides how long that run continues (execution.cpp).

/// The traffic or resource usage seems high: what is it without faults? The reference cluster has `nodes`
/// nodes and the same network. If `has_writes`, it gets the same writes, and runs until it is at least as old
/// as the parent's cluster is at run time `age`.
Scenario fault_free_traffic(const Scenario& parent, NodeId nodes, bool has_writes, Duration age,
                            std::optional<std::uint64_t> budget = {});

/// A node refuses writes after the faults: how many nodes accept writes without faults?
Scenario fault_free_writers(const Scenario& parent);

/// Writes after the faults are lost or slow: without faults, where do they arrive within `wait`, and how
/// fast?
Scenario fault_free_writes(const Scenario& parent, Duration wait);

/// A read shows a write late, or twice. Clients write the numbers 1, 2, 3 and so on: does the program
/// generate such numbers itself by the time `until`? To tell them apart, clients write only larger numbers in
/// this run.
Scenario fault_free_numbers(const Scenario& parent, Tick until);

/// Writes were lost in a restart: do the nodes serve any write after all have restarted, and which files do
/// they sync?
Scenario fault_free_files(const Scenario& parent, bool has_writes);

/// Clients observed no write: is the description wrong, or are the faults the cause?
Scenario fault_free_reads(const Scenario& parent);

// ---- Control runs test a suspected cause. They have the same seed, and last as long as the run with all
// faults.

/// A finding is tolerated because some faults may explain it: does it disappear without them? The faults
/// `gone` are removed. The faults `harmless` stay, but a node that they take down keeps its address and its
/// files.
Scenario without_tolerance(const Scenario& parent, const std::set<FaultId>& gone,
                           const std::set<FaultId>& harmless);
/// A finding is attributed to the faults `gone`: does it disappear without them? With all faults removed,
/// this run also shows which log lines occur only in the failing run.
Scenario without_attributed_faults(const Scenario& parent, const std::set<FaultId>& gone);

// ---- Runs after the main run has finished (seed_runner.cpp). Each of the first three may replace the main
// run as the reported one.

/// A program that speaks Maelstrom's protocol is missing writes at the final read: is it only slow? In this
/// run, the recovery period is twice the deadline of a write.
Scenario longer_recovery_period(Scenario parent);

/// The frequent reads that measure latency may help a Maelstrom program to converge: does it pass without
/// them?
Scenario untimed(Scenario parent);

/// There is no evidence that the nodes persist their writes: does the run pass with `durable = false`?
Scenario in_memory(Scenario parent);

/// A certificate is not yet valid: does the run pass if the clocks start at `date`, in seconds since 1970?
Scenario later_date(Scenario parent, std::int64_t date);

/// Does the failure reproduce exactly under the same seed? A replay is also used to write logs, or to stop
/// for a debugger.
Scenario replay(Scenario parent);

/// Where was the program when it crashed or hung? This run captures a stack for each of `ends`, and stops
/// after the last one.
Scenario stacks(Scenario parent, std::vector<scenario::TracedExit> ends, bool has_hang);

// ---- A search confirms each new failure (search/confirm.cpp).

/// The failing run ended early: does the failure also occur in a run of full length?
Scenario full_ending(Scenario parent);

/// A search shortens the time after which a busy program counts as hung, and `node` exceeded that time. Does
/// it also exceed the full time, `hangs_after`, or is it only slow?
Scenario confirm_hang(Scenario parent, NodeId node);

/// Does the cluster recover if it gets more time? The caller has already lengthened the recovery period.
Scenario longer_wait(Scenario parent);

/// Is the failure a bug that was found before? The caller has already made the faults milder
/// (search/mildest_faults.cpp).
Scenario milder_faults(Scenario parent);

// ---- Runs that shrink a failing scenario to a minimal one, or that the bug report needs (triage/shrink.cpp,
// passing_run.cpp).

/// The unchanged scenario: which failure does it show, for the minimizer to preserve?
Scenario original(Scenario failing);

/// Does a smaller scenario still show the failure `limits.wanted`?
Scenario candidate(Scenario smaller, scenario::RunLimits limits);

/// Runs the minimized scenario to get the explanation for the report. If the failure is a hang of a server,
/// `limits` ends the run at that hang.
Scenario smallest(Scenario found, scenario::RunLimits limits = {});

/// Does a similar scenario pass, so that the report can show where the two runs diverge?
Scenario nearest_pass(Scenario similar, bool has_short_hangs);

}  // namespace hearsay::harness::follow_ups
