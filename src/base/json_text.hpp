#pragma once

// Measures a JSON value without parsing it, so the text need not be valid.

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace hearsay {

struct JsonExtent {
  std::size_t size = 0;
  std::size_t depth = 0;  ///< The maximum nesting depth of brackets and braces.
};

/// Returns the length in bytes and the nesting depth of the JSON value at the start of `text`.
inline JsonExtent extent_of_json(std::string_view text) {
  JsonExtent extent;
  bool is_in_string = false;
  for (std::size_t open = 0; extent.size < text.size(); ++extent.size) {
    const char letter = text[extent.size];
    if (letter == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      if (letter == '\\' && extent.size + 1 < text.size()) ++extent.size;
    } else if (letter == '{' || letter == '[') {
      extent.depth = std::max(extent.depth, ++open);
    } else if (letter == '}' || letter == ']' || letter == ',') {
      if (open == 0) break;
      if (letter != ',') --open;
    }
  }
  return extent;
}

}  // namespace hearsay
