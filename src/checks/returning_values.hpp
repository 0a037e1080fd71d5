#pragma once

// Detects old values that come back. It checks every read, and not only the final one. A node must not return
// to a value that was overwritten or deleted. With `owned = true`, it must not return to a value that its
// owner, the node that accepted the write, has lost either.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Returns advice to append to a finding about a value that reads missed temporarily, or "". If `read` is a
/// command, it may read a file, and Hearsay cannot distinguish a half-written file from a node that has
/// dropped the value.
std::string_view advice_on_lapses(const scenario::Scenario& scenario);

class ReturningValues {
 public:
  /// Both arguments must outlive this object.
  ReturningValues(const scenario::Scenario& scenario, const history::History& history)
      : scenario_(scenario), history_(history) {}

  void observe(const history::HistoryEvent& record);

  /// By key: the finding for the first time that a node went back to an old value, or temporarily served
  /// none.
  const std::map<std::uint32_t, metrics::Finding>& findings() const { return findings_; }

  /// The keys for which a node served no value, and then an overwritten or deleted one. This is tolerated,
  /// since a fault may have made the node drop the key, for example because its owner seemed dead.
  const std::set<std::uint32_t>& uncertain_keys() const { return uncertain_keys_; }

  /// The finding for the first deleted value that a node served again for a while after a fault, and then
  /// dropped again.
  const std::optional<metrics::Finding>& back_after_a_fault() const { return back_after_a_fault_; }

  /// Returns when a client deleted `value`, or when its owner went down and lost it. Returns `kNever` if
  /// neither happened.
  Tick deleted_at(VersionIndex value) const;

 private:
  void follow_keys(const history::Sample& sample);
  void follow_deleted(const history::Sample& sample);
  void note_dropped_again(VersionIndex value, NodeId node, Tick from);
  bool overwrites(VersionIndex write, VersionIndex value) const;
  bool has_spread_after_faults(VersionIndex value, Tick until) const;
  void take_after_gap(const history::Sample& sample, VersionIndex value,
                      const history::Entries::Span& earlier, Tick emptied);
  metrics::Finding finding_of(const history::Sample& sample, VersionIndex value, VersionIndex write) const;

  const scenario::Scenario& scenario_;
  const history::History& history_;
  std::map<std::uint32_t, metrics::Finding> findings_;
  std::set<std::uint32_t> uncertain_keys_;
  // By (deleted value, node): since when the node has been serving the value again.
  std::map<std::pair<VersionIndex, NodeId>, Tick> back_since_;
  std::optional<metrics::Finding> back_after_a_fault_;
};

}  // namespace hearsay::checks
