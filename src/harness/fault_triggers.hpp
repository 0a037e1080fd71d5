#pragma once

// Decides when the faults that have a trigger become active. A fault has a trigger if it waits for a log line
// (its key `when`), or if it selects its nodes by a role such as leader, so that the nodes must be queried
// first.

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <vector>

#include "faults/selection.hpp"
#include "history/history_event.hpp"
#include "metrics/run_log.hpp"
#include "scenario/pattern.hpp"
#include "scenario/scenario.hpp"
#include "workload/client.hpp"

namespace hearsay::harness {

class FaultTriggers {
 public:
  /// The scenario must outlive this object.
  explicit FaultTriggers(const scenario::Scenario& scenario) : scenario_(scenario) {}

  /// Replaces the pending triggers with those of `faults`, whose windows must be in run time. Faults without
  /// a trigger are ignored.
  void replace(const std::vector<scenario::Fault>& faults);

  void on_output(const history::LogLine& line);

  /// When `take` must next be called, or kNever. It must also be called after each response of a node.
  Tick next() const;

  /// Whether some fault may still become active by `end`. A fault that waits for a log line may do so until
  /// its time limit for that line, `when.within`, has passed.
  bool may_open(Tick now, Tick end) const;

  /// Returns the time by which every fault that has been triggered so far has finished its first active
  /// interval. Returns 0 if none has been triggered.
  Tick busy_until() const { return busy_until_; }

  struct Opening {
    metrics::RunLog::Step step;
    std::uint64_t number;  ///< How often the same fault was triggered before.
  };

  /// Queries the nodes for the roles that due faults need, and returns the faults that open now.
  std::vector<Opening> take(Tick now, workload::Client& client);

 private:
  struct Trigger {
    scenario::Fault rule;
    FaultId fault;
    Tick due;  // When the fault opens; kNever while it waits for its log line.
    std::optional<scenario::Pattern> pattern = {};
    std::optional<faults::NodeSelection> on = {};
    std::map<NodeId, scenario::LineWindow> windows = {};
    bool has_asked = false;
    std::uint64_t openings = 0;
  };

  std::optional<metrics::RunLog::Step> step_of(const Trigger& trigger, Tick now,
                                               const workload::Client& client) const;
  void note_end(const scenario::Fault& rule, Tick opens);

  const scenario::Scenario& scenario_;
  std::list<Trigger> triggers_;
  Tick busy_until_ = 0;
};

}  // namespace hearsay::harness
