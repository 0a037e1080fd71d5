#include "base/unicode.hpp"

#include <fmt/format.h>

#include <iterator>

namespace hearsay {
namespace {

std::string escape_of(std::uint32_t code) {
  if (code == '\n') return "\\n";
  if (code == '\r') return "\\r";
  if (code == '\t') return "\\t";
  return fmt::format("\\u{:04x}", code);
}

struct Lead {
  unsigned mask;
  unsigned bits;
  std::uint32_t min;  ///< the first code that needs this many bytes
};

constexpr Lead kLeads[] = {{0x80, 0x00, 0}, {0xE0, 0xC0, 0x80}, {0xF0, 0xE0, 0x800}, {0xF8, 0xF0, 0x10000}};

unsigned code_of(char letter) { return static_cast<unsigned char>(letter); }

}  // namespace

std::optional<Character> first_character(std::string_view text) {
  for (std::size_t size = 1; size <= std::size(kLeads); ++size) {
    const Lead& lead = kLeads[size - 1];
    if ((code_of(text[0]) & lead.mask) != lead.bits) continue;
    if (text.size() < size) return {};
    std::uint32_t code = code_of(text[0]) & ~lead.mask;
    for (const char letter : text.substr(1, size - 1)) {
      if ((code_of(letter) & 0xC0U) != 0x80U) return {};
      code = code << 6U | (code_of(letter) & 0x3FU);
    }
    const bool is_surrogate = code >= 0xD800 && code < 0xE000;
    if (code < lead.min || is_surrogate || code > 0x10FFFF) return {};
    return Character{code, size};
  }
  return {};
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
    else if (!is_control(next->code) || kept.find(text[0]) != std::string_view::npos)
      out += text.substr(0, next->bytes);
    else
      out += escape_of(next->code);
    text.remove_prefix(next ? next->bytes : 1);
  }
  return out;
}

bool is_printable(std::string_view text, std::string_view kept) {
  while (!text.empty()) {
    const std::optional<Character> next = first_character(text);
    if (!next || (is_control(next->code) && kept.find(text[0]) == std::string_view::npos)) return false;
    text.remove_prefix(next->bytes);
  }
  return true;
}

std::string_view after_space(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  while (!text.empty()) {
    const std::optional<Character> next = first_character(text);
    if (!next || (kSpace.find(text[0]) == std::string_view::npos && !is_other_space(next->code))) break;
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
