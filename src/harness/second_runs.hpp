#pragma once

// The one place that runs a scenario again to judge its first run. Each question takes at most one run, since
// this remembers the answers. A second run asks only for yardsticks, so reruns do not nest.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "checks/judging/same_failure.hpp"
#include "harness/one_run.hpp"
#include "harness/purpose.hpp"
#include "history/excuses.hpp"
#include "history/history_event.hpp"
#include "metrics/search_hint.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

enum class StoresWrites : std::uint8_t {
  yes,
  unknown,  ///< They sync files, but those also change without writes.
  no,
};

class SecondRuns {
 public:
  /// The scenario is that of the first run, and must outlive this object.
  SecondRuns(const scenario::Scenario& scenario, RunOnce run) : scenario_(scenario), run_(std::move(run)) {}

  /// Adds to the result of the first run what its control runs have needed.
  void report(metrics::ProgramResult& found) const;

  // ---- Yardsticks. The first four do not depend on the seed, so all runs of a process share them.

  /// What a cluster of this size does without faults, on the same links. It has either no writes, or the same
  /// ones and at least the age that ours has at this time of its run. Nothing if such a cluster does not run,
  /// or if the run is interrupted.
  std::optional<history::FaultFreeReference> fault_free(NodeId nodes, bool has_writes, Duration age,
                                                        std::optional<std::uint64_t> budget = {});

  /// How many nodes take a write without faults.
  NodeId writers();

  /// Returns the ambiguity if a cluster with one write shows further numbers by this time of its run.
  std::optional<history::Ambiguity> own_numbers(Tick until);

  /// Whether the nodes still show a write after all of them have restarted. A program that never loads its
  /// files stores writes, too, if it syncs a file that changes only with writes.
  StoresWrites stores_writes();

  /// Returns how well the last writes arrive without faults. It returns nothing if that run has no
  /// result.
  std::optional<history::FaultFreeWrites> writes(Duration wait);

  /// Why clients see nothing even without faults; empty: they see something.
  std::string why_blind();

  // ---- Causes.

  /// Runs the same seed without these excuses. The other faults stay, and a node that goes down keeps its
  /// address and its files. A dead bootstrap node stays alive.
  const checks::ControlResult& without(std::span<const history::Excuse> excuses);

  /// Makes the runs that checks::verify_causes asks for.
  void verify_causes(metrics::HintSource& memory, metrics::ProgramResult& found);

  /// Gives each crash and each hang its stack. If its log names no frame, it gets the one of the stack.
  void add_stacks(std::vector<metrics::Finding>& findings);

 private:
  /// The faults that a run lacks, and those that it has without their excuse.
  using Changes = std::pair<std::set<FaultId>, std::set<FaultId>>;

  OneRun run(const scenario::Scenario& prepared);
  OneRun run_shared(const scenario::Scenario& fault_free);
  checks::ControlResult control(const scenario::Scenario& prepared);
  const checks::ControlResult& with(Purpose purpose, const Changes& changes);

  const scenario::Scenario& scenario_;
  RunOnce run_;
  std::map<Changes, checks::ControlResult> answers_;
  metrics::SearchEffort effort_;
};

}  // namespace hearsay::harness
