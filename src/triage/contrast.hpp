#pragma once

// Selects the relevant log lines of a failing run: the last ones, and those in which it differs from a
// passing run.

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "metrics/run_log.hpp"
#include "triage/line_kinds.hpp"
#include "triage/passing_run.hpp"

namespace hearsay::triage {

/// A log line, a connection event, or a node's start or end.
struct LogEvent {
  Tick at;
  std::string text;
  char sign = ' ';  ///< '+' if only the failing run has the event, '-' if only the passing run has it.
};

/// Selects log events from a failing run. `differences` and `last_lines` return them in the order in which
/// they happened, even within one instant.
class Contrast {
 public:
  /// Considers the time from `since` to `until`. `failing` must outlive this object.
  Contrast(const metrics::RunLog& failing, Tick since, Tick until);

  /// Returns the node's events that only one of the two runs has, except for the lines that every node logs
  /// at startup. Of lines that differ only in numbers, ids and times, at most three appear. Only the first
  /// twelve connection events appear, since a restart causes enough of them to bury the log.
  std::vector<LogEvent> differences(const PassingRun& passing, NodeId node);

  /// Returns the node's last lines, with at most three that differ only in numbers, ids and times. If the
  /// node started between `since` and `until`, the result also has its last start and the first lines after
  /// it.
  std::vector<LogEvent> last_lines(NodeId node);

  /// Whether the node started in the considered time, after the cluster had formed.
  bool has_started(NodeId node) const;

 private:
  const metrics::RunLog& failing_;
  Tick since_;
  Tick until_;
  LineKinds kinds_;
  std::set<std::size_t> banner_;  // The `LineKind::message` ids that every node logs at startup.
};

}  // namespace hearsay::triage
