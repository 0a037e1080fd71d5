#pragma once

// Strips terminal escape codes from logs. Many programs colour their log even when it is not a terminal, but
// users do not see the codes, and write their patterns without them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/pattern.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// Returns `line` without terminal escape codes: colours, styles, hyperlinks, erasing and cursor movement.
std::string without_colours(std::string_view line);

/// Decides whether a log line must keep its escape codes, because a pattern of the scenario depends on them.
class ColourPatterns {
 public:
  explicit ColourPatterns(const scenario::ProgramConfig& programs);

  /// Whether some pattern matches the line `coloured`, but not its stripped form `plain`.
  bool needs(std::string_view coloured, std::string_view plain) const;

 private:
  std::vector<scenario::Pattern> patterns_;
};

}  // namespace hearsay::harness
