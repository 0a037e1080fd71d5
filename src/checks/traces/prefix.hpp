#pragma once

// Strips the prefix, such as a name or a time, that a wrapper may put before each line of a log.

#include <optional>
#include <string_view>

namespace hearsay::checks {

/// Returns the rest of `line` if it begins with `prefix`, and otherwise nothing. Numbers in the prefix may
/// differ from line to line.
std::optional<std::string_view> after_prefix(std::string_view line, std::string_view prefix);

}  // namespace hearsay::checks
