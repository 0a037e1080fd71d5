#pragma once

// Support for message faults that do more than drop or delay: they copy messages, or hold them back.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/random.hpp"
#include "faults/message_buffer.hpp"

namespace hearsay::faults {

/// Selects messages of a batch: it has a 1 for each selected message, and a 0 for each other one.
using MessageMask = std::span<const std::uint8_t>;

/// A version that has been published, but has not settled: its outcome may still change.
struct OpenVersion {
  VersionIndex index;
  Version version;
};

/// State that all message faults share: the copies of messages that the later faults have yet to see, the
/// messages that faults hold back, and the unsettled versions, from which the fault `stale` chooses.
class Effects {
 public:
  /// Sets the rule at which new copies enter the chain of message faults. Rules at lower positions are not
  /// applied to the copies, since they have already seen the originals.
  void set_next_rule(std::size_t rule) { next_rule_ = rule; }

  /// Makes copy number `k` (from 1) of the messages of `of` that `mask` selects, and returns it. The caller
  /// may still change the copy. `mask` must select at least one message.
  ///
  /// `fault` is the random key of the calling fault. The copy's id is derived from that key, the id of `of`
  /// and `k`, so adding or removing other faults does not change it.
  MessageBatch& copy(const MessageBatch& of, MessageMask mask, const RandomKey& fault, std::uint32_t k);

  /// A batch of copies, and the position of the first rule to apply to it.
  struct CopiedBatch {
    std::unique_ptr<MessageBatch> batch;
    std::size_t next_rule = 0;
  };

  MessageBuffer& holds() { return buffer_; }
  const MessageBuffer& holds() const { return buffer_; }

  /// Records that a version has been published. Call this in the order of the indices.
  void on_version_opened(VersionIndex version_index, Version version) {
    open_.push_back({version_index, version});
  }
  void on_version_settled(VersionIndex version_index);

  /// Sets the function that says whether a node holds a version. By default, all nodes hold all versions.
  void set_holds_function(std::function<bool(VersionIndex, NodeId)> holds) {
    holds_version_ = std::move(holds);
  }

  /// Returns the unsettled versions that `node` holds and that were published before the version
  /// `version_index`, oldest first. The initiator holds all versions. The result is valid until the next
  /// call.
  std::span<const OpenVersion> opened_before(VersionIndex version_index, NodeId node) const;

  bool empty() const { return copies_.empty(); }

  /// Removes and returns the oldest batch of copies, which must exist. It is valid until the next call.
  CopiedBatch& take();

 private:
  std::size_t next_rule_ = 0;
  MessageBuffer buffer_;
  std::vector<OpenVersion> open_;
  std::function<bool(VersionIndex, NodeId)> holds_version_ = [](VersionIndex, NodeId) { return true; };
  mutable std::vector<OpenVersion> found_;
  std::deque<CopiedBatch> copies_;
  CopiedBatch taken_;
  std::vector<std::unique_ptr<MessageBatch>> spare_;
};

}  // namespace hearsay::faults
