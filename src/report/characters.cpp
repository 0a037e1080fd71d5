#include "report/characters.hpp"

#include <algorithm>

#include "base/unicode.hpp"

namespace hearsay::report {

std::size_t width(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    if (text[0] == '\x1b') {
      text.remove_prefix(std::min(text.find('m'), text.size() - 1) + 1);
      continue;
    }
    const Character next = first_character(text).value_or(Character{0, 1});
    columns += next.code < ' ' ? 1 : width_of_character(next.code);
    text.remove_prefix(next.bytes);
  }
  return columns;
}

}  // namespace hearsay::report
