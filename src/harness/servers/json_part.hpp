#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::harness {

/// The part of a JSON text that a pointer names, as lines: one for each element of an array, and else just
/// one. A string has no quotes. There are no lines if the part is absent or null, as an empty list often is.
/// Nothing: the text is no JSON, or is nested more than 100 deep.
std::optional<std::vector<std::string>> lines_at(std::string_view text, const std::string& pointer);

}  // namespace hearsay::harness
