#pragma once

// Decides whether Hearsay has seen the logs of the nodes. The check `forbid` searches them for a forbidden
// pattern, so it proves nothing about a log that goes to a file, or that is stuck in the buffer of a
// pipeline.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/cluster.hpp"
#include "history/history_event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Tracks visibility for each `[[nodes.group]]` of the description. The nodes of a group share one command,
/// so a line from any of them shows that all their logs are visible.
///  - If the server writes directly to Hearsay's pipe, any line is proof.
///  - If its output is redirected, only a line after the node became ready is proof, since earlier lines may
///    come from a start script.
///  - If its output goes to a file, the log is not visible.
class LogVisibility final : public history::Observer {
 public:
  /// Both arguments must outlive this object.
  LogVisibility(const scenario::ProgramConfig& programs, const Cluster& cluster)
      : programs_(programs), cluster_(cluster) {}

  void observe(const history::HistoryEvent& record) override;

  /// Returns why the log of some group was not seen, or nothing if all were.
  std::optional<std::string> why_unobserved() const;

 private:
  struct GroupLog {
    std::set<NodeId> nodes;  // The group's nodes that have ever been ready.
    bool has_line = false;
    bool has_line_while_ready = false;
    bool is_redirected = false;
    bool is_in_file = false;  // Standard output or error is a regular file.
  };

  const scenario::ProgramConfig& programs_;
  const Cluster& cluster_;
  std::map<const scenario::Group*, GroupLog> logs_;  // The null key is for nodes without a group.
  std::set<NodeId> ready_;
};

}  // namespace hearsay::harness
