#pragma once

// Carries the messages between programs. They take the same way as those of the engine: through the network's
// faults, the queue, and the inbox of a paused or slow node. The commit counter counts them.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/message_batch.hpp"
#include "base/shared_pool.hpp"
#include "gossip/engine/inbox.hpp"
#include "gossip/engine/network.hpp"
#include "gossip/engine/queue.hpp"
#include "harness/cluster.hpp"
#include "harness/event_log.hpp"
#include "harness/inspector.hpp"
#include "harness/transport.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/lag_meter.hpp"

namespace hearsay::harness {

class Links {
 public:
  /// What a node sent to another node.
  struct Message {
    NodeId from = 0;
    NodeId to = 0;
    std::string line = {};
    std::vector<VersionIndex> carried = {};  ///< the versions that it seems to tell
    std::string type = {};
  };

  /// Gives a node the line that another one wrote.
  using Give = std::function<void(NodeId node, const std::string& line)>;

  Links(const TransportContext& parts, Give give);

  void send(Message message, Tick now);

  /// No message is due before this instant; kNever: none is under way.
  Tick next() const { return std::min({queue_.next(), inbox_.next(), network_.faults().holds().next()}); }

  /// When all messages have arrived that are under way now; kNever: faults still hold some.
  Tick last_arrival() const { return network_.faults().holds().next() == kNever ? last_arrival_ : kNever; }

  /// Gives the nodes all messages that are due. Messages of one instant arrive in the order in which they
  /// left.
  void deliver(Tick now);

  /// A fault began or ceased to pause or slow the node.
  void attention_changed(NodeId node, Tick now) { inbox_.attention_changed(node, now); }

  /// The node went down. The messages that waited there fail.
  void lose(NodeId node, Tick now) {
    inbox_.clear(node, [&](const engine::Event& event) { take_in(event, now, false); });
  }

  /// How late messages were delivered.
  metrics::DurationQuantiles lag() const { return lag_.lag(); }

 private:
  void address(ContentId place, Tick now);
  void note_sent(const MessageBatch& batch, Tick now);
  void add_to_run_log(const MessageBatch& batch, FaultId dropped_by, Tick now);
  void leave(const MessageBatch& batch, Tick now);
  void leave_late(const MessageBatch& held, Tick now);
  void take_in(const engine::Event& event, Tick now, bool is_up);

  void record_message(const Message& message, history::Message::Type what, FaultId by, Tick now);

  const Cluster& cluster_;
  history::History& history_;
  engine::Network& network_;
  metrics::CommitCounter& commit_counter_;
  EventLog& events_;
  Inspector& inspector_;
  Give give_;
  std::vector<Round> sent_;  // how many, by link
  Tick last_arrival_ = 0;
  SharedPool<Message> messages_;
  engine::EventQueue queue_;
  engine::Inbox<engine::Event> inbox_;
  std::uint32_t departures_ = 0;
  // The numbers of messages in the run log: until they leave, by their place and copy; then by their
  // departure.
  std::multimap<std::pair<ContentId, std::uint32_t>, std::uint64_t> buffered_numbers_;
  std::map<std::uint32_t, std::uint64_t> numbers_;
  std::map<std::uint32_t, FaultId> garbled_by_;  // by departure
  MessageBatch batch_;
  metrics::LagMeter lag_;
};

}  // namespace hearsay::harness
