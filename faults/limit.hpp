#pragma once

#include <cstdint>
#include <limits>
#include <optional>

namespace hearsay::faults {

/// Enforces the key `limit` of a node fault: counts on how many more nodes the fault may act.
class NodeLimit {
 public:
  /// If `max` is empty, there is no limit.
  explicit NodeLimit(std::optional<std::uint64_t> max)
      : left_(max.value_or(std::numeric_limits<std::uint64_t>::max())) {}

  bool spent() const { return left_ == 0; }
  void count() { --left_; }

 private:
  std::uint64_t left_;
};

}  // namespace hearsay::faults
