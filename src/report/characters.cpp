#include "report/characters.hpp"

#include <algorithm>
#include <cstdint>
#include <span>

#include "base/unicode.hpp"

namespace hearsay::report {
namespace {

constexpr char kEscape = '\x1b';

struct Codes {
  std::uint32_t first;
  std::uint32_t last;
};

/// The codes that take two columns: those of std::format ([format.string.std]), and newer emoji.
constexpr Codes kWide[] = {{0x1100, 0x115F},   {0x2329, 0x232A},   {0x2E80, 0x303E},   {0x3040, 0xA4CF},
                           {0xAC00, 0xD7A3},   {0xF900, 0xFAFF},   {0xFE10, 0xFE19},   {0xFE30, 0xFE6F},
                           {0xFF00, 0xFF60},   {0xFFE0, 0xFFE6},   {0x1F300, 0x1F64F}, {0x1F680, 0x1F6FF},
                           {0x1F900, 0x1FAFF}, {0x20000, 0x2FFFD}, {0x30000, 0x3FFFD}};

/// Accents, joiners, and signs that choose how the character before them looks.
constexpr Codes kNoSpace[] = {{0x0300, 0x036F}, {0x200B, 0x200F}, {0x20D0, 0x20FF}, {0xFE00, 0xFE0F}};

bool is_among(std::span<const Codes> all, std::uint32_t code) {
  return std::ranges::any_of(all,
                             [code](const Codes& some) { return some.first <= code && code <= some.last; });
}

}  // namespace

std::size_t width(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) {
    if (text[0] == kEscape) {
      text.remove_prefix(std::min(text.find('m'), text.size() - 1) + 1);
      continue;
    }
    const Character next = first_character(text).value_or(Character{0, 1});
    if (!is_among(kNoSpace, next.code)) columns += is_among(kWide, next.code) ? 2 : 1;
    text.remove_prefix(next.bytes);
  }
  return columns;
}

}  // namespace hearsay::report
