#pragma once

// Records what the page shows of a run: which node learned each version from which other node, and what
// became of the messages that carried it.

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "gossip/engine/observer.hpp"
#include "metrics/event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::page {

/// How one version spread. Times count from the start of the run.
struct VersionSpread {
  struct VersionDelivery {
    Tick at = kNever;  ///< kNever: the node never learned the version
    Tick left = 0;     ///< when the message that told it was sent
    NodeId from = kInitiator;
  };
  /// A dropped or failed message to a node that lacked the version.
  struct Loss {
    Tick at;
    NodeId from;
    NodeId to;
    FaultId
        dropped_by;  ///< the fault that dropped it; kNoFault: its receiver was down, or its connection broke
  };

  /// What became of a message by the deadline.
  struct Fate {
    enum class End : std::uint8_t { arrived, dropped, refused, rejected, under_way } end;
    FaultId dropped_by = kNoFault;

    friend auto operator<=>(const Fate&, const Fate&) = default;
  };

  Version version = 0;
  Tick published = 0;
  std::uint64_t sent = 0;                        ///< messages that tell it
  std::vector<VersionDelivery> deliveries = {};  ///< by node, the first time; or by share of the nodes
  std::vector<std::pair<NodeId, Tick>> again =
      {};                     ///< nodes that forgot the version and learned it once more: the last 10,000
  std::uint64_t learned = 0;  ///< how often a node learned it, for the first time or again
  std::vector<Loss> losses = {};
  std::map<Fate, std::vector<std::uint32_t>> fates = {};  ///< how many messages to each node ended so
  std::vector<bool> has_in_time = {};  ///< by node: it holds the version, or held it at the deadline
  std::set<NodeId> late = {};          ///< the other nodes that learned it after the deadline
};

struct NodeEvent {
  enum class Type { down, up, wiped, paused, resumed } what;
  Tick at;
  NodeId node;
};

/// A server changed its mind about another one.
struct ViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  bool is_alive;
};

/// An observer that passes everything on to another observer. It asks for all events of a run, unless the run
/// has more than kMaxNodes nodes. Then each entry of `deliveries` stands for a share of the nodes, and has no
/// sender.
class Recorder final : public engine::Observer, private metrics::EventSink {
 public:
  static constexpr NodeId kMaxNodes = 3'000;
  static constexpr NodeId kShares = 1'000;

  /// `observer` must outlive it.
  Recorder(engine::Observer& observer, const scenario::Scenario& scenario)
      : observer_(observer), nodes_(scenario.cluster.nodes), deadline_(scenario.publish.deadline) {}

  const std::map<Version, VersionSpread>& spreads() const { return spreads_; }
  const std::vector<NodeEvent>& node_events() const { return node_events_; }
  const std::vector<ViewChange>& view_changes() const { return view_changes_; }

  /// Returns how a version spread, and forgets it. So memory stays bounded in a cluster that runs for ever.
  VersionSpread take(Version version);

  /// The same for the events of nodes.
  std::vector<NodeEvent> take_node_events() { return std::exchange(node_events_, {}); }

  void ready(const std::vector<std::uint16_t>& ports) override { observer_.ready(ports); }
  void published(Version version) override { observer_.published(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override;
  void lost(Version version, NodeId holding, NodeId required) override {
    observer_.lost(version, holding, required);
  }
  void progress(const engine::Progress& progress) override { observer_.progress(progress); }
  void failed(const std::string& finding) override { observer_.failed(finding); }
  bool interrupted() override { return observer_.interrupted(); }
  metrics::EventSink* events() override;

 private:
  void happened(const metrics::Event& event) override;
  void reached(Tick now) override;
  void note(const metrics::Event& event, Version version);
  void note_fate(const metrics::Event& event, VersionSpread& spread) const;
  void note_node(const metrics::Event& event);

  engine::Observer& observer_;
  metrics::EventSink* its_sink_ = nullptr;  // the sink of the other observer; null: it has none
  NodeId nodes_;
  Duration deadline_;
  std::deque<std::pair<Tick, Version>> deadlines_;  // of the last versions, in the order of publishing
  std::map<Version, VersionSpread> spreads_;
  std::vector<NodeEvent> node_events_;
  std::vector<ViewChange> view_changes_;
  std::map<NodeId, Incarnation> incarnations_;
};

}  // namespace hearsay::page
