#pragma once

// Opens the faults that wait for a line of a log, or for the roles of nodes.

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

  /// From now on, it waits for those of these faults that need a cue. They have their times in the run.
  void replace(const std::vector<scenario::Fault>& faults);

  void on_output(const history::LogLine& line);

  /// When `take` next has something to do, besides after each answer of a node.
  Tick next() const;

  /// Whether some fault may still open until `end`. None waits for its line beyond the run's deadline.
  bool may_open(Tick now, Tick end) const;

  /// When the faults that have had their line, and those that have opened, are over for the first time.
  Tick busy_until() const { return busy_until_; }

  struct Opening {
    metrics::RunLog::Step step;
    std::uint64_t number;  ///< 0 is the first of its fault
  };

  /// Asks for the roles that are due, and returns the faults that open now.
  std::vector<Opening> take(Tick now, workload::Client& client);

 private:
  struct Trigger {
    scenario::Fault rule;
    FaultId fault;
    Tick due;  // kNever: it waits for its line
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
