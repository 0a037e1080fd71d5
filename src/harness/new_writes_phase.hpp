#pragma once

// The last phase of a run: after the faults, clients write to each node again, and these writes must be
// accepted and delivered. The code also calls them the "last writes" (`workload::LastWrites`). If a node
// refuses a write, or if writes are lost or slow, a fault-free reference run shows what is normal for the
// program.

#include <cstdint>
#include <optional>

#include "harness/recovery.hpp"

namespace hearsay::harness {

class NewWritesPhase {
 public:
  /// All arguments must outlive this object.
  NewWritesPhase(const scenario::Scenario& scenario, ProgramWorld& world, Stepper& stepper,
                 const Recovery& recovery, FollowUpRuns& follow_up_runs)
      : scenario_(scenario),
        world_(world),
        stepper_(stepper),
        recovery_(recovery),
        follow_up_runs_(follow_up_runs) {}

  void run();

  // ---- The two parts of `run` that a reference run uses, too.

  /// Sends one write to each node.
  void write_once();

  /// Sends at least `min_writes` writes to each node, and waits up to `wait` for them to arrive. A node may
  /// batch writes or work through a queue, so the wait is extended until half of `wait` has passed without a
  /// write or an arrival. Unless `needs_all`, each node need only show one write of each other node.
  void await_arrivals(Duration wait, std::uint32_t min_writes, bool needs_all);

 private:
  Tick now() const { return world_.now(); }
  NodeId nodes_up();
  bool needs_last_writes();
  bool has_sampled_delivery();
  Duration timeout_for(const metrics::FindingKind& kind);
  std::optional<Duration> time_to_count(const metrics::FindingKind& kind);
  void await_writers();
  void repeat_workload();
  void compare_delay(Duration wait);
  void measure_fault_free_writes(Duration wait);

  const scenario::Scenario& scenario_;
  ProgramWorld& world_;
  Stepper& stepper_;
  const Recovery& recovery_;
  FollowUpRuns& follow_up_runs_;
  std::optional<history::FaultFreeWrites> fault_free_writes_;
};

}  // namespace hearsay::harness
