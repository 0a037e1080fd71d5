#pragma once

// Records for each version and node when the node was told the version, and whether it holds it in the end.
// From that it finds what the program did wrong.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/batch.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/outcome.hpp"

namespace hearsay::processes {

class History {
 public:
  /// `faults`: the names of the faults in quotes, by fate.
  History(NodeId nodes, std::vector<std::string> faults)
      : nodes_(nodes),
        faults_(std::move(faults)),
        killed_(nodes, kNever),
        wiped_(nodes),
        sends_other_(nodes) {}

  /// A client asked a node to take in the next version. Later the node acknowledged it.
  void asked(Version version, NodeId node);
  void acknowledged(Slot slot, Tick at);

  /// What became of a message that tells the version: it arrived, a fault dropped it, or the receiver was
  /// down.
  void told(Slot slot, NodeId from, NodeId to, Tick at);
  void taken(Slot slot, NodeId from, NodeId to, Fate by);
  void refused(Slot slot, NodeId from, NodeId to);

  /// A node sent another one a message in which no version was found.
  void sent_other(NodeId from) { sends_other_[from] = true; }

  /// A fault killed the node, and may have wiped its folder. It comes back with what it kept.
  void killed(NodeId node, bool wiped, Tick at);

  /// A node answered a read: it holds exactly these versions. Numbers that are not versions are ignored.
  void read(NodeId node, const std::vector<Version>& held, Tick at);

  /// A counter answered a read with this sum. Version n adds 2^(n - 1), so `read` gets the bits of the sum.
  void read_sum(NodeId node, double sum, Tick at);

  bool is_version(Version number) const {
    return number >= 1 && number <= static_cast<Version>(versions_.size());
  }
  Slot versions() const { return static_cast<Slot>(versions_.size()); }
  bool none_acknowledged() const {
    return std::ranges::none_of(versions_, [](const Known& known) { return known.acknowledged != kNever; });
  }
  bool is_acknowledged(Slot slot) const { return versions_[slot].acknowledged != kNever; }
  std::pair<NodeId, Tick> acknowledgement(Slot slot) const {
    return {versions_[slot].node, versions_[slot].acknowledged};
  }
  bool was_told(Slot slot, NodeId node) const { return trail(slot, node).told != kNever; }
  bool may_know(Slot slot, NodeId node) const {
    const Trail& own = trail(slot, node);
    return versions_[slot].node == node || std::min({own.told, own.told_before, own.seen}) != kNever;
  }

  /// When a node learned a version. kNever if the node did not hold it at the last read.
  Tick learned(Slot slot, NodeId node) const;

  /// Which node told the version to `node` first. kInitiator: a client did. `node` itself: no message was
  /// seen.
  NodeId teller(Slot slot, NodeId node) const {
    const NodeId from = trail(slot, node).from;
    return from == kInitiator && node != versions_[slot].node ? node : from;
  }

  /// Whether all these nodes hold all versions that were acknowledged.
  bool complete(const std::vector<NodeId>& live) const;

  /// Adds what is wrong with the versions that the nodes in `live` hold at `end`. `log_of` returns the end of
  /// a sentence that quotes the node's log.
  void conclude(const std::vector<NodeId>& live, Tick end, const std::function<std::string(NodeId)>& log_of,
                measure::Programs& programs) const;

 private:
  struct Known {
    Version version;
    NodeId node;  // the node that a client asked to take it in
    Tick acknowledged = kNever;
    bool sent = false;  // some node sent it to another one
  };
  struct Trail {
    Tick told = kNever;         // when the node was first told, since it was last killed
    Tick told_before = kNever;  // when it was first told in an earlier life
    Tick killed = kNever;       // when that earlier life ended
    NodeId from = kInitiator;   // who told it first
    Tick seen = kNever;         // when a read showed it first
    Tick kept = kNever;         // when a read last showed it; kNever if the node was killed while it held it
    Tick lacked = kNever;       // when a read first showed that the node lacks it
    bool held = false;          // at the last read
    std::uint32_t tells = 0;    // messages that told it to the node
    std::uint32_t sends = 0;    // messages of the node that told it to others
    std::uint32_t taken = 0;    // messages to the node that faults dropped
    Fate by = kGoesOn;          // the fault that dropped the last of them
    bool by_several = false;    // other faults dropped some, too
    std::uint32_t refused = 0;
    NodeId sender = kInitiator;  // who sent the last dropped or refused message

    /// The node lost the version, and no fault caused that.
    bool lost_alive() const { return kept != kNever && lacked != kNever; }
    /// Whether the node told others. One answer to each message that told it does not count.
    bool was_passed_on() const { return sends > tells; }
  };
  struct Sum {
    double value = 0;     // at the last read
    double greatest = 0;  // of all reads
    Tick fell = kNever;   // when the sum fell below `greatest`
  };

  const Trail& trail(Slot slot, NodeId node) const { return trails_[std::size_t{slot} * nodes_ + node]; }
  Trail& trail(Slot slot, NodeId node) { return trails_[std::size_t{slot} * nodes_ + node]; }
  bool forgets_all() const;
  measure::Finding why_wrong_sum(Slot slot, NodeId node) const;
  measure::Finding why_gone(Slot slot) const;
  measure::Finding why_missing(Slot slot, NodeId node, Tick end) const;
  NodeId witness(Slot slot, NodeId node) const;
  measure::Finding why_forgotten(Slot slot, NodeId node) const;

  NodeId nodes_;
  std::vector<std::string> faults_;
  std::vector<Tick> killed_;  // for each node, when it was last killed
  std::vector<bool> wiped_;   // whether that kill wiped it
  std::vector<bool> sends_other_;
  std::map<NodeId, Sum> sums_;  // only counters have sums; a kill erases the sum of its node
  std::vector<Known> versions_;
  std::vector<Trail> trails_;  // by version and node
};

}  // namespace hearsay::processes
