#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::harness {

/// Returns the part of the JSON `text` that the JSON pointer `pointer` selects, as lines: one per element for
/// an array, and otherwise a single line. Strings are not quoted. An absent or null part gives no lines,
/// since programs often encode an empty list that way. Returns nothing if `text` is not JSON, or is nested
/// more than 100 levels deep.
std::optional<std::vector<std::string>> lines_at(std::string_view text, const std::string& pointer);

}  // namespace hearsay::harness
