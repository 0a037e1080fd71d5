#pragma once

// Records when the nodes of a running cluster were down or paused, whether a fault or a user caused it.

#include <map>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::control {

class OutageLog {
 public:
  struct Period {
    Tick from;
    Tick until = kNever;
    bool wipes = false;

    friend auto operator<=>(const Period&, const Period&) = default;
  };

  /// `begin` and `end` record the start and the end of a node's outage. Each does nothing if the node is
  /// already in that state. An outage lasts at least one tick, so that the outages of one node keep their
  /// order.
  void begin(NodeId node, Tick now, bool wipes = false);
  void end(NodeId node, Tick now);

  /// Returns the outages with their nodes, in order of time. The log stops growing once it has more outages
  /// than a scenario can have faults.
  std::map<Period, std::vector<NodeId>> outages() const;

  Tick last_change() const { return last_change_; }

 private:
  std::map<Period, std::vector<NodeId>> ended_;
  std::map<NodeId, Period> latest_;
  Tick last_change_ = 0;
};

struct OutageLogs {
  OutageLog kills;
  OutageLog pauses;
};

}  // namespace hearsay::control
