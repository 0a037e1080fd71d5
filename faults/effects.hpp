#pragma once

// The effects of faults on messages, other than drops and delays.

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

/// A version that has not settled.
struct OpenVersion {
  VersionIndex index;
  Version version;
};

/// Keeps the copies that faults make of messages, until the later faults have seen these copies. Also keeps
/// the messages that faults hold, and the versions that have not settled, because some faults need them.
class Effects {
 public:
  /// Sets the first rule that will see the copies made from now on.
  void set_next_rule(std::size_t rule) { next_rule_ = rule; }

  /// Makes copy `k` (1..) of the selected messages of `of`. At least one must be selected. `fault` is the key
  /// of the fault that wants the copy. The copy's number follows from this key, the number of `of` and k, so
  /// other faults do not change it. The caller may still change the copy.
  MessageBatch& copy(const MessageBatch& of, MessageMask mask, const RandomKey& fault, std::uint32_t k);

  /// A batch of copies, and the first fault that is to see it.
  struct CopiedBatch {
    std::unique_ptr<MessageBatch> batch;
    std::size_t next_rule = 0;
  };

  MessageBuffer& holds() { return buffer_; }
  const MessageBuffer& holds() const { return buffer_; }

  /// A version entered under the next index, or settled.
  void on_version_opened(VersionIndex version_index, Version version) {
    open_.push_back({version_index, version});
  }
  void on_version_settled(VersionIndex version_index);

  /// From now on, `holds` says whether a node holds a version. By default, all nodes hold all versions.
  void set_holds_function(std::function<bool(VersionIndex, NodeId)> holds) {
    holds_version_ = std::move(holds);
  }

  /// Returns the unsettled versions that the node holds and that entered before `version_index`, oldest
  /// first. The initiator holds all versions. Valid until the next call.
  std::span<const OpenVersion> opened_before(VersionIndex version_index, NodeId node) const;

  bool empty() const { return copies_.empty(); }

  /// Takes the copies that were made first. There must be some. Valid until the next call.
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
