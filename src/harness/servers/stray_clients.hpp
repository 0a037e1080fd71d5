#pragma once

// The clients of the fault `stray-connection`. All times are cluster times.

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "base/machine_faults.hpp"
#include "harness/cluster.hpp"

namespace hearsay::harness {

class StrayClients {
 public:
  /// `cluster` must outlive this object.
  explicit StrayClients(const Cluster& cluster) : cluster_(cluster) {}

  void add(NodeId node, const StrayClient& client);

  /// Removes a client, which closes its connections.
  void remove(NodeId node, const StrayClient& client);

  /// When `connect_due` next has something to do, or `kNever`.
  Tick next() const;
  void connect_due();

  /// Each attempt is eligible, and is a hit if it has opened a connection.
  const HitsByFault& hits() const { return hits_; }

 private:
  struct Active {
    NodeId node;
    StrayClient client;
    Tick due;
    // The open connections of a silent client, by port.
    std::map<std::uint16_t, std::shared_ptr<host::net::Socket>> silent = {};
  };

  void connect(Active& active, std::uint16_t port);

  const Cluster& cluster_;
  std::vector<Active> active_;
  HitsByFault hits_;
};

}  // namespace hearsay::harness
