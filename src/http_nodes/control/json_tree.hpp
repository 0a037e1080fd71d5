#pragma once

// Turns JSON into the tree that the scenario reader takes. So a posted fault passes the same checks as a
// file.

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/tree.hpp"

namespace hearsay::control {

/// Parses one JSON object. Errors give their location as a JSON pointer (RFC 6901), such as "/probability".
/// Throws `InputError` if the text is not a JSON object, has a duplicate key, has a number too large for a
/// double, or nests deeper than 16 levels.
///
/// If `removed` is not null, top-level values may be null. Their keys are then appended to `removed`.
scenario::Table parse_object(std::string_view text, std::vector<std::string>* removed = nullptr);

/// The inverse of `parse_object`. Members are sorted by key.
nlohmann::ordered_json to_json(const scenario::Table& table);

}  // namespace hearsay::control
