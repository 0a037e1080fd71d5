#pragma once

// What a search remembers of its earlier runs. A run asks its observer for that, so a scenario stays plain
// data.

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace hearsay::metrics {

/// Something that an earlier run of a search may have shown.
struct SearchHint {
  enum class Category : std::uint8_t {
    failure,
    excuse,     ///< A control run has upheld an excuse for this signature, or the cause of this warning.
    no_excuse,  ///< A second run has shown this signature without that excuse, too.
    ending,     ///< a full ending has had this finding, so no run need wait for it again
    slowness,   ///< A run has needed more time than `beyond` to become right.
  };

  Category of;
  std::string signature;
  Duration beyond = 0;

  friend auto operator<=>(const SearchHint&, const SearchHint&) = default;
};

class HintSource {
 public:
  virtual ~HintSource() = default;

  /// Returns nothing if the search has not learned this. Else it returns how long such a failure must last to
  /// count again, or how long the slow run needed. The answer stays the same during a run. Any thread may
  /// ask.
  virtual std::optional<Duration> recall(const SearchHint& /*hint*/) { return {}; }
};

}  // namespace hearsay::metrics
