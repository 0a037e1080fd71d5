#include "scenario/decode.hpp"

#include <iconv.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

/// The name that iconv has for the encoding. Null for encodings with one byte for an ASCII character.
const char* wide_encoding_of(std::string_view bytes) {
  using namespace std::string_view_literals;
  if (bytes.size() < 2) return nullptr;
  const bool is_little = bytes.starts_with("\xFF\xFE") || (bytes[0] != '\0' && bytes[1] == '\0');
  if (is_little) return bytes.substr(2, 2) == "\0\0"sv ? "UTF-32LE" : "UTF-16LE";
  if (bytes.starts_with("\0\0"sv)) return "UTF-32BE";
  const bool is_big = bytes.starts_with("\xFE\xFF") || (bytes[0] == '\0' && bytes[1] >= '\t');
  return is_big ? "UTF-16BE" : nullptr;
}

std::optional<std::string> to_utf8(std::string bytes, const char* encoding) {
  iconv_t converter = iconv_open("UTF-8", encoding);
  if (reinterpret_cast<std::intptr_t>(converter) == -1) return {};
  std::string text(2 * bytes.size(), '\0');
  char* from = bytes.data();
  char* to = text.data();
  std::size_t unread = bytes.size();
  std::size_t space = text.size();
  iconv(converter, &from, &unread, &to, &space);
  iconv_close(converter);
  if (unread > 0) return {};
  text.resize(text.size() - space);
  return text;
}

}  // namespace

std::optional<std::string> decoded(std::string bytes) {
  const char* const encoding = wide_encoding_of(bytes);
  std::optional<std::string> text =
      encoding != nullptr ? to_utf8(std::move(bytes), encoding) : std::optional(std::move(bytes));
  if (!text || text->find('\0') != std::string::npos) return {};
  if (text->find('\n') == std::string::npos) std::ranges::replace(*text, '\r', '\n');
  return text;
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
  for (const char letter : bytes) {
    const unsigned code = static_cast<unsigned char>(letter);
    if (code >= 0x80U) text += static_cast<char>(0xC0U | code >> 6U);
    text += code >= 0x80U ? static_cast<char>(0x80U | (code & 0x3FU)) : letter;
  }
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
