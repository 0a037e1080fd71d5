#pragma once

// Messages that leave their senders, stored in columns. Nodes send them, faults act on them, and a world
// carries them. One call handles a whole batch, so each message costs little.

#include <cstdint>
#include <span>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "base/time.hpp"

namespace hearsay {

/// Names a fault: 1 + its index in the scenario.
using FaultId = std::uint8_t;
inline constexpr FaultId kNoFault = 0;

/// What else faults did to a message, besides a drop or a delay. One bit for each mark.
using MessageMarks = std::uint8_t;
inline constexpr MessageMarks kCorrupted = 1;   ///< its receiver rejects it
inline constexpr MessageMarks kUnanswered = 2;  ///< its response is dropped
inline constexpr MessageMarks kCut = 4;         ///< its connection is cut on the way
inline constexpr MessageMarks kHeldBack = 8;    ///< it waits until others have passed

/// What a message of a server is. Faults can aim at it.
struct Traffic {
  enum class Unit : std::uint8_t {
    message,      ///< of built-in nodes, or of a program that speaks Maelstrom
    datagram,     ///< of UDP
    packet,       ///< of TCP, unless its connection speaks HTTP/1
    http_packet,  ///< of a connection that speaks HTTP/1
    request,      ///< a whole request of HTTP/1; faults see its packets, too
    fragment,     ///< one IP packet of a large datagram
  };

  Unit unit = Unit::message;
  std::uint16_t from_port = 0;
  std::uint16_t to_port = 0;
  NodeId opener = kInitiator;  ///< of its connection; kInitiator: it has none, or that is not known
};

/// Messages with the same content that one or more nodes send in the same round, one row for each message.
/// The rows are in order of time, unless several nodes send several messages each.
class MessageBatch {
 public:
  /// Makes a batch of `fanout` messages from one node. They are not yet addressed, and go on without delay.
  void start(ContentId what, Version version, Round round, std::uint32_t fanout, NodeId from,
             Incarnation incarnation, Tick at);

  /// Makes a batch of `fanout` messages from each of several nodes. The first message of every node comes
  /// first, then the second of every node, and so on.
  void start(ContentId what, Version version, Round round, std::uint32_t fanout, std::span<const NodeId> from,
             std::span<const Incarnation> incarnation, std::span<const Tick> at);

  /// Sets the length of each message's body. By default, a message contains only its version number.
  void set_bytes(std::uint64_t bytes) { bytes_ = bytes; }
  std::uint64_t bytes() const { return bytes_; }

  /// Says what the messages of a server are.
  void set_traffic(Traffic traffic) { traffic_ = traffic; }
  const Traffic& traffic() const { return traffic_; }

  /// Adds to the number of messages that faults delayed.
  void count_delayed(std::uint64_t messages) { delayed_ += messages; }
  std::uint64_t delayed() const { return delayed_; }

  /// Sets the name of the message that caused these messages; 0: none. Their random draws depend on it.
  void set_cause(std::uint32_t name) { cause_ = name; }

  /// Fills this batch with copies of the messages of `of` that have a 1 in `mask`. `number` identifies the
  /// copy, and must not be 0. The copies keep the delay and the marks of the originals, but are not held.
  void copy(const MessageBatch& of, std::span<const std::uint8_t> mask, std::uint32_t number);

  /// Gives these messages the number of a copy; 0: they are originals.
  void set_copy(std::uint32_t number) { copy_ = number; }

  /// Makes these messages carry another version.
  void set_content(ContentId what, Version version) {
    content_ = what;
    version_ = version;
    bytes_ = digits_of(version);
  }

  std::size_t size() const { return size_; }
  ContentId content() const { return content_; }  ///< the content: see engine::PayloadTable
  Version version() const { return version_; }
  Round round() const { return round_; }
  std::uint32_t copy() const { return copy_; }  ///< 0: originals

  std::span<const NodeId> from() const { return {from_.data(), size_}; }
  std::span<const Incarnation> incarnation() const { return {incarnation_.data(), size_}; }
  std::span<const Tick> at() const { return {at_.data(), size_}; }
  std::span<NodeId> to() { return {to_.data(), size_}; }
  std::span<const NodeId> to() const { return {to_.data(), size_}; }
  std::span<std::uint32_t> delay() { return {delay_.data(), size_}; }  ///< microseconds
  std::span<const std::uint32_t> delay() const { return {delay_.data(), size_}; }
  std::span<FaultId> dropped_by() { return {dropped_by_.data(), size_}; }
  std::span<const FaultId> dropped_by() const { return {dropped_by_.data(), size_}; }

  /// The number of message `i` among the messages of its sender in this round, from 0.
  std::uint32_t index(std::size_t i) const {
    return index_.empty() ? static_cast<std::uint32_t>(i / senders_) : index_[i];
  }

  /// Whether any message may have marks.
  bool has_marks() const { return marked_; }
  MessageMarks marks(std::size_t i) const { return marked_ ? marks_[i] : MessageMarks{0}; }
  void mark(std::size_t i, MessageMarks marks);

  /// Marks a message as corrupted. It keeps the first fault that did so.
  void corrupt(std::size_t i, FaultId by);
  FaultId corrupted_by(std::size_t i) const {
    return (marks(i) & kCorrupted) != 0 ? corrupted_by_[i] : kNoFault;
  }

  /// Draws one random word for every message. The word follows from `key` (of a purpose or a fault) and from
  /// the identity of the message.
  void draw(const RandomKey& key);

  /// What `draw` drew.
  std::span<const std::uint32_t> drawn() const { return {drawn_.data(), size_}; }

  /// The key under which `draw` draws for this batch.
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
  std::vector<NodeId> from_;
  std::vector<Incarnation> incarnation_;
  std::vector<Tick> at_;
  std::vector<NodeId> to_;
  std::vector<std::uint32_t> delay_;
  std::vector<FaultId> dropped_by_;
  std::vector<std::uint32_t> drawn_;
  std::vector<MessageMarks> marks_;    // valid only if marked_
  std::vector<FaultId> corrupted_by_;  // valid only where a message has that mark
  std::vector<std::uint32_t> index_;   // empty unless the messages are copies
};

}  // namespace hearsay
