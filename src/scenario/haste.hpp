#pragma once

// How a run of `try` or of the minimizer may save work. No file sets these.

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace hearsay::scenario {

/// Something that an earlier run of a search may have shown.
struct Lesson {
  enum class Of : std::uint8_t {
    failure,
    excuse,    ///< a second run has upheld it for this signature, so it needs no further test
    ending,    ///< a full ending has had this finding, so no run need wait for it again
    slowness,  ///< A run has needed more time than `beyond` to become right.
  };

  Of of;
  std::string signature;
  Duration beyond = 0;

  friend auto operator<=>(const Lesson&, const Lesson&) = default;
};

/// A run in haste may end early, or wait longer. It never goes another way than the same run without haste.
struct Haste {
  bool trusts_causes = false;    ///< no second run tests the faults that a finding names
  bool has_short_hangs = false;  ///< a twentieth of `hangs_after` stands in for it, but at least a second

  /// The run has a short ending: it ends as soon as the cluster has settled, as a round does. It misses what
  /// only comes later, and it neither warns of what nodes still lack, nor counts that.
  bool ends_once_settled = false;
  bool waits_for_news = false;  ///< but it waits on for any finding that no full ending has had

  /// The run ends at the failure `wanted`. If that is empty, it ends at any that is neither known nor seen.
  bool ends_at_failure = false;
  std::string wanted = {};

  /// If a new failure outlasts the quiet time of servers, the run waits longer. That may take so many steps
  /// of work.
  std::optional<std::uint64_t> patience = {};

  /// Returns nothing if the search has not learned this. Else it returns how long such a failure must last to
  /// count again, or how long the slow run needed. The answer stays the same during the run. The function is
  /// empty if the run is no part of a search.
  std::function<std::optional<Duration>(const Lesson&)> recall = {};

  bool knows(const Lesson& lesson) const { return recall && recall(lesson); }
};

}  // namespace hearsay::scenario
