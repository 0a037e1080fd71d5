#pragma once

// Up to three nodes of an unknown server on a network without faults, with a client that waits for each
// answer.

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

  /// Lets time pass while the first node runs. It stops early if `is_done`, or if a program floods its
  /// output.
  void pass(Duration time, const std::function<bool()>& is_done = {});

  /// The answer is missing if the node does not run, or if this machine lacks the command.
  harness::Requests::Response ask(NodeId node, const scenario::RequestSpec& request, Version version = 0);

  harness::Cluster& cluster() { return cluster_; }
  bool have_talked() const { return have_talked_; }

  /// Runs after each step of time.
  virtual void stepped() {}

 private:
  /// Returns whether there were any.
  bool carry_packets();

  harness::Cluster cluster_;
  harness::Inspector inspector_;
  harness::Requests requests_;
  bool have_talked_ = false;
};

}  // namespace hearsay::drafting
