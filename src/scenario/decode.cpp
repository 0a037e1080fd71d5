#include "scenario/decode.hpp"

#include <algorithm>

#include "base/unicode.hpp"

namespace hearsay::scenario {

std::optional<std::string> as_text(std::string bytes) {
  if (bytes.contains('\0')) return {};
  if (!bytes.contains('\n')) std::ranges::replace(bytes, '\r', '\n');
  return bytes;
}

bool is_utf8(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::optional<Character> next = first_character(bytes);
    if (!next) return false;
    bytes.remove_prefix(next->bytes);
  }
  return true;
}

std::string from_latin1(std::string_view bytes) {
  std::string text;
  for (const char letter : bytes) append_character(text, static_cast<unsigned char>(letter));
  return text;
}

std::optional<std::string> to_latin1(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const std::optional<Character> next = first_character(text);
    if (!next || next->code > 0xFFU) return {};
    bytes += static_cast<char>(next->code);
    text.remove_prefix(next->bytes);
  }
  return bytes;
}

}  // namespace hearsay::scenario
