#pragma once

// Finds the lines that matter in a run that fails: the last ones, and those that a run that passes lacks.

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "metrics/run_log.hpp"
#include "triage/line_kinds.hpp"
#include "triage/passing_run.hpp"

namespace hearsay::triage {

/// A line of a log, an event of a connection, or the end or the start of a node.
struct LogEvent {
  Tick at;
  std::string text;
  char sign = ' ';  ///< '+': only the run that fails has it. '-': only the one that passes
};

/// Both results are in the order in which things happened, also within one instant.
class Contrast {
 public:
  /// It looks at the time from `since` until `until`. The run log must outlive this object.
  Contrast(const metrics::RunLog& failing, Tick since, Tick until);

  /// Returns what only one of the two runs has, except what every start prints. A kind of line comes at most
  /// three times. Of the events of connections, only the first twelve come: a restart makes so many that they
  /// would bury the log.
  std::vector<LogEvent> differences(const PassingRun& passing, NodeId node);

  /// Returns the last lines of a node, with at most three of a kind. If the node started in this time, they
  /// include its last start and the first lines after that.
  std::vector<LogEvent> last_lines(NodeId node);

  /// Whether the node started in this time, after the cluster had formed.
  bool has_started(NodeId node) const;

 private:
  const metrics::RunLog& failing_;
  Tick since_;
  Tick until_;
  LineKinds kinds_;
  std::set<std::size_t> banner_;  // Every start prints these messages.
};

}  // namespace hearsay::triage
