#pragma once

// Looks at JSON without parsing it, so the text need not be valid.

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace hearsay {

struct JsonExtent {
  std::size_t size = 0;
  std::size_t depth = 0;  ///< of its brackets and braces
};

/// Of the value with which a text begins.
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
