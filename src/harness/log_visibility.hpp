#pragma once

// Decides whether Hearsay has seen the logs of the nodes. `forbid` proves nothing about a log that goes to a
// file, or that waits in the buffer of a filter.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "history/history_event.hpp"
#include "host/descriptor.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// The nodes of a group have one command, so the log of one node shows that all their logs are visible. A
/// line counts if the server writes to Hearsay directly. If its output is redirected, only a line after the
/// node is ready counts, because an earlier one may come from its start script. Output that goes to a file is
/// never seen.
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
    std::set<NodeId> nodes;  // that have been ready
    bool has_line = false;
    bool has_line_while_ready = false;
    bool is_redirected = false;
    bool has_written_a_file = false;                             // in an incarnation that has ended
    std::map<NodeId, std::vector<host::Descriptor>> redirected;  // the outputs of the nodes that are ready
  };

  const scenario::ProgramConfig& programs_;
  const Cluster& cluster_;
  std::map<const scenario::Group*, GroupLog> logs_;  // Null stands for the nodes without a group.
  std::set<NodeId> ready_;
};

}  // namespace hearsay::harness
