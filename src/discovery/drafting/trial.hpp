#pragma once

// The base class of the short runs that examine an unknown server. It runs up to three nodes on a fault-free
// network, and has a blocking client.

#include <functional>

#include "discovery/drafting/observed.hpp"
#include "harness/cluster.hpp"
#include "harness/inspector.hpp"
#include "harness/servers/requests.hpp"

namespace hearsay::drafting {

class ServerTrial : public harness::Cluster::Listener {
 public:
  ServerTrial(const scenario::ProgramConfig& programs, const std::function<bool()>& is_interrupted);

 protected:
  void start_all();

  /// Advances virtual time by `time`. Stops early if node 0 exits, if `is_done` returns true, or if the
  /// programs cause too many events, as when one floods its output.
  void pass(Duration time, const std::function<bool()>& is_done = {});

  /// Sends a request, and waits for the response. Its status is `missing` if the node is not running, or if
  /// the request's command is not installed on this machine.
  harness::Requests::Response ask(NodeId node, const scenario::RequestSpec& request, Version version = 0);

  harness::Cluster& cluster() { return cluster_; }
  bool have_talked() const { return have_talked_; }

  /// Called each time `pass` has advanced virtual time and let the nodes run.
  virtual void stepped() {}

 private:
  /// Delivers all pending packets, and returns whether there were any.
  bool carry_packets();

  harness::Cluster cluster_;
  harness::Inspector inspector_;
  harness::Requests requests_;
  bool have_talked_ = false;
};

}  // namespace hearsay::drafting
