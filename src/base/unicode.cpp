#include "base/unicode.hpp"

#include <fmt/format.h>
#include <utf8proc.h>

#include <array>

namespace hearsay {
namespace {

std::string escape_of(std::uint32_t code) {
  if (code == '\n') return "\\n";
  if (code == '\r') return "\\r";
  if (code == '\t') return "\\t";
  return fmt::format("\\u{:04x}", code);
}

}  // namespace

std::optional<Character> first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t bytes =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &code);
  if (bytes <= 0) return {};
  return Character{static_cast<std::uint32_t>(code), static_cast<std::size_t>(bytes)};
}

void append_character(std::string& text, std::uint32_t code) {
  std::array<utf8proc_uint8_t, 4> bytes = {};
  const utf8proc_ssize_t size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(code), bytes.data());
  text.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(size));
}

std::size_t width_of_character(std::uint32_t code) {
  return static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(code)));
}

bool is_control(std::uint32_t code) {
  return code < 0x20 || (code >= 0x7F && code < 0xA0) || (code >= 0x2028 && code <= 0x202E) ||
         (code >= 0x2066 && code <= 0x2069);
}

bool is_other_space(std::uint32_t code) {
  return code == 0xA0 || (code >= 0x2000 && code <= 0x200B) || code == 0x202F || code == 0x3000 ||
         code == 0xFEFF;
}

std::string printable(std::string_view text, std::string_view kept) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const std::optional<Character> next = first_character(text);
    if (!next)
      out += "\uFFFD";
    else if (!is_control(next->code) || kept.contains(text[0]))
      out += text.substr(0, next->bytes);
    else
      out += escape_of(next->code);
    text.remove_prefix(next ? next->bytes : 1);
  }
  return out;
}

bool is_printable(std::string_view text, std::string_view kept) { return printable(text, kept) == text; }

std::string_view after_space(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  while (!text.empty()) {
    const std::optional<Character> next = first_character(text);
    if (!next || (!kSpace.contains(text[0]) && !is_other_space(next->code))) break;
    text.remove_prefix(next->bytes);
  }
  return text;
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& letter : lower)
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  return lower;
}

}  // namespace hearsay
