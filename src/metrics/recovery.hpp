#pragma once

// How long a cluster takes to recover after its faults healed. It has recovered when every node that is up
// holds every version that the faults may have kept from it: a version that was on its way when they began,
// that was published before they healed, or that a node lost.

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// Counts how many of these versions each node that is up lacks. When the sum is 0, the cluster has
/// recovered. That holds for good, unless a node drops such a version.
class RecoveryMeter {
 public:
  /// Starts to measure; the faults begin at `begin`. Without this call, nothing is measured.
  void ask(Tick begin) {
    asked_ = true;
    begin_ = begin;
  }

  /// Whether the holders of a version must be known even after it has settled.
  bool needs(VersionIndex index) const { return asked_ && (!healed() || index < before_); }

  /// A version settled, was wiped from a node that is down, or was dropped by one that is up.
  void settled(VersionIndex index, Tick at);
  void wiped(VersionIndex index);
  void dropped(VersionIndex index);

  /// Recovery never waits for this version.
  void exclude(VersionIndex index) { excluded_.insert(index); }

  /// The faults healed at `at`; `before` versions were opened by then. Next, call `add_missing` with how many
  /// of these versions the nodes lack.
  void heal(Tick at, VersionIndex before);

  /// `add_missing` raises the count of versions that nodes that are up lack. `hold` lowers it.
  void add_missing(std::uint64_t more) { missing_ += more; }
  void hold(std::uint64_t more) { missing_ -= more; }

  /// Checks whether the cluster has recovered, after all changes of the instant `at`. Some node must be up.
  void take_sample(Tick at);

  /// Whether recovery waits for this version. If so, report its changes with `add_missing` and `hold`.
  bool counts(VersionIndex index) const {
    return index < before_ && !over_before(index) && !excluded_.contains(index);
  }

  /// Whether recovery is measured, and has not come yet.
  bool awaited() const { return asked_ && recovered_ == kNever; }

  /// Nothing if recovery is not measured.
  std::optional<Recovery> result() const;

 private:
  bool healed() const { return healed_ != kNever; }
  bool over_before(VersionIndex index) const { return index < over_before_.size() && over_before_[index]; }

  bool asked_ = false;
  Tick begin_ = 0;
  std::vector<bool> over_before_;  // by version: it was over before the faults began
  std::set<VersionIndex> excluded_;
  VersionIndex before_ = 0;
  std::uint64_t missing_ = 0;
  Tick healed_ = kNever;
  Tick recovered_ = kNever;
};

}  // namespace hearsay::metrics
