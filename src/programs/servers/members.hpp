#pragma once

// Watches whom servers believe alive.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "programs/event_log.hpp"
#include "programs/servers/lookout.hpp"
#include "workload/beliefs.hpp"

namespace hearsay::programs {

/// The node that a text names: "n3", "127.0.1.4" or "3". After a name or an address, more may follow that is
/// no letter or digit: "127.0.1.4:7946", "n3.dc1".
std::optional<NodeId> node_named(std::string_view text, const host::net::Directory& directory);

class Members {
 public:
  /// All arguments must outlive this object.
  Members(const scenario::Ask& ask, const Machines& machines, Calls& calls, EventLog& events);

  workload::Beliefs& beliefs() { return beliefs_; }
  const workload::Beliefs& beliefs() const { return beliefs_; }
  Lookout& lookout() { return lookout_; }
  const Lookout& lookout() const { return lookout_; }

  /// The nodes whose last answer failed.
  std::vector<NodeId> mute() const;

  /// The end of an error which says why the nodes do not all see each other.
  std::string why_apart() const;

 private:
  void see(const Sight& sight);
  void believe(NodeId node, NodeId about, bool is_alive);

  const Machines& machines_;
  EventLog& events_;
  workload::Beliefs beliefs_;
  Lookout lookout_;
  bool has_found_ = false;  // any node
};

}  // namespace hearsay::programs
