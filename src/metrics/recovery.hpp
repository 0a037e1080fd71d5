#pragma once

// Measures how long a cluster takes to recover after its faults have healed. It has recovered when every node
// that is up holds every version that the faults may have affected. Those are the versions published before
// the faults healed, except the ones that had settled before the faults began and that no node has lost
// since.

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

/// Counts the pairs of an affected version and a node that is up but is missing it. When the count is 0, the
/// cluster has recovered. That is final, unless a running node later loses an affected version.
class RecoveryMeter {
 public:
  /// Enables the measurement, for faults that begin at `begin`. Without this call, nothing is measured.
  void ask(Tick begin) {
    is_enabled_ = true;
    begin_ = begin;
  }

  /// Whether the holders of a version must be known even after it has settled.
  bool needs(VersionIndex index) const { return is_enabled_ && (!healed() || index < before_); }

  /// These three record that a version has settled, that it was erased with the data of a node that is down,
  /// or that a node that is up no longer holds it.
  void settled(VersionIndex index, Tick at);
  void wiped(VersionIndex index);
  void dropped(VersionIndex index);

  /// Makes recovery never wait for this version.
  void exclude(VersionIndex index) { excluded_.insert(index); }

  /// Records that the faults healed at `at`, when `before` versions had been published. Next, call
  /// `add_missing` with the number of nodes that are missing each affected version.
  void heal(Tick at, VersionIndex before);

  /// `add_missing` raises the count of missing (version, node) pairs, and `hold` lowers it.
  void add_missing(std::uint64_t more) { missing_ += more; }
  void hold(std::uint64_t more) { missing_ -= more; }

  /// Checks whether the cluster has recovered, after all changes of the instant `at`. Some node must be up.
  void take_sample(Tick at);

  /// Whether recovery waits for this version. If so, report changes of its holders with `add_missing` and
  /// `hold`.
  bool counts(VersionIndex index) const {
    return index < before_ && !settled_before_faults(index) && !excluded_.contains(index);
  }

  /// Whether recovery is being measured, and the cluster has not recovered yet.
  bool awaited() const { return is_enabled_ && recovered_ == kNever; }

  /// Returns the recovery time, or nothing if recovery is not measured.
  std::optional<Recovery> result() const;

 private:
  bool healed() const { return healed_ != kNever; }
  bool settled_before_faults(VersionIndex index) const {
    return index < settled_before_faults_.size() && settled_before_faults_[index];
  }

  bool is_enabled_ = false;
  Tick begin_ = 0;
  // By version: whether it had settled before the faults began, and no node has lost it since.
  std::vector<bool> settled_before_faults_;
  std::set<VersionIndex> excluded_;
  VersionIndex before_ = 0;
  std::uint64_t missing_ = 0;
  Tick healed_ = kNever;
  Tick recovered_ = kNever;
};

}  // namespace hearsay::metrics
