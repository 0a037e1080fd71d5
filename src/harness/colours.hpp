#pragma once

// Many programs colour their log, even in a file. Users do not see the codes, and write patterns without
// them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/pattern.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// The line without the codes for a terminal: colours, styles, links, and those that erase or move.
std::string without_colours(std::string_view line);

/// Whether some pattern of the scenario asks for such codes.
class ColourNeeds {
 public:
  explicit ColourNeeds(const scenario::ProgramConfig& programs);

  /// Whether a pattern fits the line only as long as it has its colours.
  bool needs(std::string_view coloured, std::string_view plain) const;

 private:
  std::vector<scenario::Pattern> patterns_;
};

}  // namespace hearsay::harness
