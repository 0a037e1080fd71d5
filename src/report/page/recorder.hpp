#pragma once

// Records what the interactive HTML page shows of a run: which node learned each version from which other
// node, and what became of the messages that carried it.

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
    Tick at = kNever;  ///< When the node learned the version; `kNever` if it never did.
    Tick left = 0;     ///< When the delivering message was sent.
    NodeId from = kInitiator;
  };
  /// A dropped or failed message to a node that did not have the version yet.
  struct Loss {
    Tick at;
    NodeId from;
    NodeId to;
    /// The fault that dropped the message; `kNoFault` if its receiver was down or its connection broke.
    FaultId dropped_by;
  };

  /// The state of a message at the version's deadline.
  struct Fate {
    enum class End : std::uint8_t { arrived, dropped, refused, rejected, under_way } end;
    FaultId dropped_by = kNoFault;

    friend auto operator<=>(const Fate&, const Fate&) = default;
  };

  Version version = 0;
  Tick published = 0;
  std::uint64_t sent = 0;  ///< The number of messages that carried the version.
  /// The first delivery to each node. Above `Recorder::kMaxNodes` nodes, each element stands for one of
  /// `Recorder::kShares` equal groups of nodes, in order of delivery.
  std::vector<VersionDelivery> deliveries = {};
  /// The latest 10,000 repeated deliveries, to nodes that had lost the version when their data was erased.
  std::vector<std::pair<NodeId, Tick>> again = {};
  std::uint64_t learned = 0;  ///< The number of deliveries, including repeated ones.
  std::vector<Loss> losses = {};
  std::map<Fate, std::vector<std::uint32_t>> fates = {};  ///< Message counts, by fate and receiver.
  /// By node: whether it held the version at the deadline, or holds it now if the deadline is still ahead.
  std::vector<bool> has_in_time = {};
  std::set<NodeId> late = {};  ///< The nodes that missed the deadline, but learned the version later.
};

struct NodeEvent {
  enum class Type { down, up, wiped, paused, resumed } what;
  Tick at;
  NodeId node;
};

/// A change in the membership view of the server `node`: it now sees the peer `about` as alive or dead.
struct ViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  bool is_alive;
};

/// An observer that records a run for the page, and forwards every call to another observer. It subscribes to
/// all events, unless the run has more than `kMaxNodes` nodes. Then it records no senders, and only `kShares`
/// times per version: when 0.1% of the nodes had learned it, when 0.2% had, and so on.
class Recorder final : public engine::Observer, private metrics::EventSink {
 public:
  static constexpr NodeId kMaxNodes = 3'000;
  static constexpr NodeId kShares = 1'000;

  /// `observer` must outlive the recorder.
  Recorder(engine::Observer& observer, const scenario::Scenario& scenario)
      : observer_(observer), nodes_(scenario.cluster.nodes), deadline_(scenario.publish.deadline) {}

  const std::map<Version, VersionSpread>& spreads() const { return spreads_; }
  const std::vector<NodeEvent>& node_events() const { return node_events_; }
  const std::vector<ViewChange>& view_changes() const { return view_changes_; }

  /// Removes and returns the spread of a version. This keeps memory bounded in a cluster that runs
  /// indefinitely.
  VersionSpread take(Version version);

  /// Removes and returns the events of nodes.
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
  metrics::EventSink* next_sink_ = nullptr;  // The event sink of `observer_`, or null.
  NodeId nodes_;
  Duration deadline_;
  // The deadlines of recent versions, in order of publication.
  std::deque<std::pair<Tick, Version>> deadlines_;
  std::map<Version, VersionSpread> spreads_;
  std::vector<NodeEvent> node_events_;
  std::vector<ViewChange> view_changes_;
  std::map<NodeId, Incarnation> incarnations_;
};

}  // namespace hearsay::page
