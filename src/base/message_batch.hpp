#pragma once

// A batch of outgoing messages, stored as a struct of arrays. Nodes fill a batch, faults modify it, and the
// simulated or real network delivers it. Each call handles a whole batch, which keeps the cost per message
// low.

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "base/slicing.hpp"
#include "base/time.hpp"

namespace hearsay {

/// Identifies a fault: its index in the scenario, plus 1.
using FaultId = std::uint8_t;
inline constexpr FaultId kNoFault = 0;

/// Bit flags for what faults did to a message, other than dropping or delaying it.
using MessageMarks = std::uint8_t;
inline constexpr MessageMarks kCorrupted = 1;   ///< The receiver rejects the message.
inline constexpr MessageMarks kUnanswered = 2;  ///< The response to the message is dropped.
inline constexpr MessageMarks kCut = 4;         ///< The connection is cut while the message is in flight.
inline constexpr MessageMarks kHeldBack = 8;    ///< A fault buffers the message, so that others overtake it.
/// The sender gets an HTTP error status instead of the response: see `MessageBatch::error_status`.
inline constexpr MessageMarks kErrorStatus = 16;
/// A firewall has forgotten the connection, so all its later packets share the fate of this one.
inline constexpr MessageMarks kForgotten = 32;
/// The firewall responds to the dropped packet with a reset. Only set together with `kForgotten`.
inline constexpr MessageMarks kRejected = 64;

/// The kind, ports and connection of a message. Faults use them to select the traffic of servers.
struct Traffic {
  enum class Unit : std::uint8_t {
    message,      ///< A message of built-in nodes or of a Maelstrom program.
    datagram,     ///< A UDP datagram.
    packet,       ///< A TCP packet of a connection that does not speak HTTP/1.
    http_packet,  ///< A TCP packet of an HTTP/1 connection.
    request,      ///< A complete HTTP/1 request. Faults also see its packets.
    fragment,     ///< One IP fragment of a large datagram.
  };

  Unit unit = Unit::message;
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  /// The node that opened the connection. `kInitiator` if there is no connection, or the node is unknown.
  NodeId opener = kInitiator;

  /// For built-in nodes: whether the message travels in the HTTP response to another one.
  bool is_response = false;

  /// Whether the packet stays on one machine, where it has no latency and no fault between nodes can hit it.
  bool is_local = false;

  /// For a packet of a client's write: its sender and receiver, with `kInitiator` in place of the client.
  /// Clients run on the machines of the nodes, so the batch itself has those nodes.
  std::optional<std::pair<NodeId, NodeId>> client_link = {};

  /// The size of the IP packet, with its headers. For a fragmented datagram, that of its first fragment.
  std::uint32_t packet_size = 0;

  // The remaining fields describe a TCP packet. `stream` is 0 if its connection is no longer open.
  std::uint64_t stream = 0;    ///< Identifies one direction of one connection.
  std::uint64_t sequence = 0;  ///< The sequence number of the first byte.
  Duration idle_time = 0;      ///< The time since the previous packet of the connection, in either direction.
};

/// What faults do to the payload of a TCP packet. A batch of such traffic has a single message.
struct PayloadEdits {
  std::uint32_t bytes_before_cut = 0;  ///< With `kCut`: how many bytes arrive before the reset.
  Slicing slicing = {};
};

/// Messages with the same content that one or more nodes send in the same gossip round. Each array has one
/// element per message. The messages are in order of their send times, unless several nodes send several
/// messages each.
class MessageBatch {
 public:
  /// Resets the batch to `fanout` messages from one node. They have no receiver yet, and are neither delayed
  /// nor dropped.
  void start(ContentId what, Version version, Round round, std::uint32_t fanout, NodeId from,
             Incarnation incarnation, Tick at);

  /// Resets the batch to `fanout` messages from each of several nodes. The first message of every node comes
  /// first, then the second of every node, and so on.
  void start(ContentId what, Version version, Round round, std::uint32_t fanout, std::span<const NodeId> from,
             std::span<const Incarnation> incarnation, std::span<const Tick> at);

  /// Sets the body size of each message. By default, a body contains only the version number.
  void set_bytes(std::uint64_t bytes) { bytes_ = bytes; }
  std::uint64_t bytes() const { return bytes_; }

  /// Sets the kind, ports and connection of the messages.
  void set_traffic(Traffic traffic) { traffic_ = traffic; }
  const Traffic& traffic() const { return traffic_; }

  /// Adds to the number of messages that faults delayed.
  void count_delayed(std::uint64_t messages) { delayed_ += messages; }
  std::uint64_t delayed() const { return delayed_; }

  /// Sets a hash that identifies the message which caused this batch, or 0 for none. The hash is mixed into
  /// the key of the batch's random draws.
  void set_cause(std::uint32_t name) { cause_ = name; }

  /// Fills this batch with duplicates of those messages in `of` that have a 1 in `mask`. `number`
  /// distinguishes these duplicates from the originals and from other duplicates, and must not be 0.
  /// Duplicates keep the delay and the `MessageMarks` of their originals, except `kHeldBack` and
  /// `kErrorStatus`.
  void copy(const MessageBatch& of, std::span<const std::uint8_t> mask, std::uint32_t number);

  /// Sets the number that identifies these messages as duplicates, or 0 for originals.
  void set_copy(std::uint32_t number) { copy_ = number; }

  /// Makes these messages carry another version.
  void set_content(ContentId what, Version version) {
    content_ = what;
    version_ = version;
    bytes_ = digits_of(version);
  }

  std::size_t size() const { return size_; }
  /// The index of the version, or the handle of a payload in `engine::PayloadTable`.
  ContentId content() const { return content_; }
  Version version() const { return version_; }
  Round round() const { return round_; }
  std::uint32_t copy() const { return copy_; }  ///< 0 for originals.

  std::span<NodeId> from() { return {from_.data(), size_}; }
  std::span<const NodeId> from() const { return {from_.data(), size_}; }
  std::span<const Incarnation> incarnation() const { return {incarnation_.data(), size_}; }
  std::span<const Tick> at() const { return {at_.data(), size_}; }
  std::span<NodeId> to() { return {to_.data(), size_}; }
  std::span<const NodeId> to() const { return {to_.data(), size_}; }
  std::span<std::uint32_t> delay() { return {delay_.data(), size_}; }  ///< In microseconds.
  std::span<const std::uint32_t> delay() const { return {delay_.data(), size_}; }
  std::span<FaultId> dropped_by() { return {dropped_by_.data(), size_}; }
  std::span<const FaultId> dropped_by() const { return {dropped_by_.data(), size_}; }

  /// Returns the position of message `i` among the messages of its sender in this round, from 0.
  std::uint32_t index(std::size_t i) const {
    return index_.empty() ? static_cast<std::uint32_t>(i / senders_) : index_[i];
  }

  /// Whether any message may have a `MessageMarks` flag set.
  bool has_marks() const { return marked_; }
  MessageMarks marks(std::size_t i) const { return marked_ ? marks_[i] : MessageMarks{0}; }
  void mark(std::size_t i, MessageMarks marks);

  /// Marks message `i` as corrupted by the fault `by`. Only the first corrupting fault is recorded.
  void corrupt(std::size_t i, FaultId by);
  FaultId corrupted_by(std::size_t i) const {
    return (marks(i) & kCorrupted) != 0 ? corrupted_by_[i] : kNoFault;
  }

  /// Makes the sender of message `i` get the HTTP status `status`, and sets `kErrorStatus`.
  void set_error_status(std::size_t i, std::uint16_t status);
  std::uint16_t error_status(std::size_t i) const {
    return (marks(i) & kErrorStatus) != 0 ? error_statuses_[i] : std::uint16_t{0};
  }

  PayloadEdits& edits() { return edits_; }
  const PayloadEdits& edits() const { return edits_; }

  /// Draws one random word for every message. The word depends only on `key` and on the identity of the
  /// message: its version, sender, incarnation, round, index, duplicate number and cause.
  void draw(const RandomKey& key);

  /// The random words from the last call of `draw`.
  std::span<const std::uint32_t> drawn() const { return {drawn_.data(), size_}; }

  /// Returns the key that `draw` uses: `key` combined with the version, the duplicate number and the cause.
  RandomKey key_for_batch(const RandomKey& key) const;

 private:
  void start(ContentId what, Version version, Round round, std::size_t senders, std::size_t size);
  void draw_for_one_sender(const RandomKey& key);
  void draw_copies(const RandomKey& key);

  std::size_t size_ = 0;
  std::size_t senders_ = 1;
  ContentId content_ = 0;
  Version version_ = 0;
  Round round_ = 0;
  std::uint32_t copy_ = 0;
  std::uint32_t cause_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t delayed_ = 0;
  bool marked_ = false;
  Traffic traffic_;
  PayloadEdits edits_;
  std::vector<NodeId> from_;
  std::vector<Incarnation> incarnation_;
  std::vector<Tick> at_;
  std::vector<NodeId> to_;
  std::vector<std::uint32_t> delay_;
  std::vector<FaultId> dropped_by_;
  std::vector<std::uint32_t> drawn_;
  std::vector<MessageMarks> marks_;            // Valid only if `marked_` is set.
  std::vector<FaultId> corrupted_by_;          // Valid only for messages with `kCorrupted`.
  std::vector<std::uint16_t> error_statuses_;  // Valid only for messages with `kErrorStatus`.
  std::vector<std::uint32_t> index_;           // Empty unless the messages are duplicates.
};

}  // namespace hearsay
