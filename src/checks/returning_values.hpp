#pragma once

// Follows the values that come back. It judges each read, and not only the last: a node must not go back to a
// value that was overwritten or deleted, or that has gone with its owner.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// What to append to a finding on a value that reads have lacked for a while. A command may read a file, and
/// Hearsay cannot tell a half-written one from a node that has dropped the value.
std::string_view advice_on_lapses(const scenario::Scenario& scenario);

class ReturningValues {
 public:
  /// Both arguments must outlive this object.
  ReturningValues(const scenario::Scenario& scenario, const history::History& history)
      : scenario_(scenario), history_(history) {}

  void observe(const history::HistoryEvent& record);

  /// By key: the first time that a node went back to an old value, or to none.
  const std::map<std::uint32_t, metrics::Finding>& findings() const { return findings_; }

  /// A node has served an overwritten or deleted value of these keys again, after it had served none. A fault
  /// may have made it drop the key, as by the seeming death of its owner.
  const std::set<std::uint32_t>& uncertain_keys() const { return uncertain_keys_; }

  /// The first deleted value that a node has served again for a while after a fault, and then dropped again.
  const std::optional<metrics::Finding>& back_after_a_fault() const { return back_after_a_fault_; }

  /// When a client deleted the value, or when its owner went down and lost it. Else it is kNever.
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
  std::map<std::pair<VersionIndex, NodeId>, Tick> back_since_;  // the deleted values that nodes serve again
  std::optional<metrics::Finding> back_after_a_fault_;
};

}  // namespace hearsay::checks
