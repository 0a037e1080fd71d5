#pragma once

// The signatures of release 0.5. They are broader than today's, and entries of [[known]] may still have them.
// Nothing here may ever change.

#include <span>
#include <string>
#include <string_view>

#include "results/measure/outcome.hpp"

namespace hearsay::checks {

std::string old_signature_of(const measure::Finding& finding);

/// The old mark of a line: it has # for each number, and only ASCII.
std::string old_mark_of_line(std::string_view line);

/// The old mark of a crash: the first of the lines that looks like an error. Empty if there is none.
std::string old_mark_of_crash(std::span<const std::string_view> lines);

}  // namespace hearsay::checks
