#pragma once

// Judges each read of a map, and not only the last: a node must not go back to a value that it has replaced.

#include <cstdint>
#include <map>
#include <set>

#include "history/history.hpp"

namespace hearsay::checks {

class ReturningValues {
 public:
  /// The history must outlive this object.
  explicit ReturningValues(const history::History& history) : history_(history) {}

  void take(const history::Sample& sample);

  /// By key: the first time that a node went back to an old value, or to none.
  const std::map<std::uint32_t, metrics::Finding>& findings() const { return findings_; }

  /// A node has served an overwritten or deleted value of these keys again, after it had served none. A fault
  /// may have made it drop the key, as by the seeming death of its owner.
  const std::set<std::uint32_t>& doubtful_keys() const { return doubtful_; }

 private:
  bool overwrites(VersionIndex write, VersionIndex value) const;
  void take_after_gap(const history::Sample& sample, VersionIndex value,
                      const history::Entries::Span& earlier, Tick emptied);
  metrics::Finding finding_of(const history::Sample& sample, VersionIndex value, VersionIndex write) const;

  const history::History& history_;
  std::map<std::uint32_t, metrics::Finding> findings_;
  std::set<std::uint32_t> doubtful_;
};

}  // namespace hearsay::checks
