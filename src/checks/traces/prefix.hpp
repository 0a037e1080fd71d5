#pragma once

// A wrapper may put a name or a time before each line of a log.

#include <optional>
#include <string_view>

namespace hearsay::checks {

/// Returns the rest of a line that begins with the prefix, and nothing for any other line. The numbers in the
/// prefix may differ from line to line.
std::optional<std::string_view> after_prefix(std::string_view line, std::string_view prefix);

}  // namespace hearsay::checks
