#pragma once

// Carries messages between Maelstrom nodes. They take the same path as the messages of the built-in nodes:
// through the network faults, the event queue, and the inbox of a paused or slow node. The commit counter
// counts them.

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
  /// A message from one node to another.
  struct Message {
    NodeId from = 0;
    NodeId to = 0;
    std::string line = {};
    std::vector<VersionIndex> carried = {};  ///< The versions that it seems to carry (hints.hpp).
    std::string type = {};
  };

  /// Delivers a line to the standard input of `node`.
  using Give = std::function<void(NodeId node, const std::string& line)>;

  Links(const TransportContext& parts, Give give);

  void send(Message message, Tick now);

  /// The earliest time at which a message may be due; kNever if none is in flight.
  Tick next() const { return std::min({queue_.next(), inbox_.next(), network_.faults().holds().next()}); }

  /// When all messages that are now in flight will have arrived; kNever while faults still hold some back.
  Tick last_arrival() const { return network_.faults().holds().next() == kNever ? last_arrival_ : kNever; }

  /// Delivers all messages that are due. Messages of one instant arrive in the order in which they left.
  void deliver(Tick now);

  /// Call this when a fault starts or stops pausing or slowing the node.
  void attention_changed(NodeId node, Tick now) { inbox_.attention_changed(node, now); }

  /// Fails the messages in the inbox of a node that has gone down.
  void lose(NodeId node, Tick now) {
    inbox_.clear(node, [&](const engine::Event& event) { take_in(event, now, false); });
  }

  /// How long after their due time the messages were delivered. This matters only in real time.
  metrics::DurationQuantiles lag() const { return lag_.lag(); }

  /// The outline of the messages so far, if `check` makes the run in virtual time.
  std::optional<metrics::MessageOutline> outline() const {
    return outline_.transform(&metrics::OutlineRecorder::outline);
  }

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
  std::vector<Round> sent_;  // The number of messages sent on each link.
  Tick last_arrival_ = 0;
  SharedPool<Message> messages_;
  engine::EventQueue queue_;
  engine::Inbox<engine::Event> inbox_;
  std::uint32_t departures_ = 0;
  // Each message's number in the run log that `Inspector` keeps. Until a message enters `queue_`, its number
  // is in `buffered_numbers_`, under its id in `messages_` and its copy number (a fault may duplicate it).
  // Afterwards it is in `numbers_`, under its departure number, the value of `departures_` when it was
  // queued.
  std::multimap<std::pair<ContentId, std::uint32_t>, std::uint64_t> buffered_numbers_;
  std::map<std::uint32_t, std::uint64_t> numbers_;
  std::map<std::uint32_t, FaultId> garbled_by_;  // The fault that corrupted a message, by departure number.
  MessageBatch batch_;
  metrics::LagMeter lag_;
  std::optional<metrics::OutlineRecorder> outline_;
};

}  // namespace hearsay::harness
