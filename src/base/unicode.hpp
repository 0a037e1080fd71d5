#pragma once

// Reads and writes UTF-8, and makes any text safe to show.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay {

/// A decoded character: its code point, and its length in UTF-8.
struct Character {
  std::uint32_t code;
  std::size_t bytes;
};

/// Decodes the first character of `text`, which must not be empty. Returns nothing for invalid UTF-8.
std::optional<Character> first_character(std::string_view text);

/// Appends the character as UTF-8.
void append_character(std::string& text, std::uint32_t code);

/// Returns the width of the character in terminal columns: 0, 1 or 2.
std::size_t width_of_character(std::uint32_t code);

/// Whether a terminal interprets the character instead of displaying it: a control character, a line or
/// paragraph separator, or a bidirectional override.
bool is_control(std::uint32_t code);

/// Whether the character is a space outside ASCII, such as the no-break space of a web page.
bool is_other_space(std::uint32_t code);

/// `text` as valid UTF-8 that a terminal only shows. Invalid bytes become U+FFFD. Control characters are
/// escaped as in TOML (\n, \u001b), except those in `kept`.
std::string printable(std::string_view text, std::string_view kept = "");

/// Whether `printable` would leave the text as it is.
bool is_printable(std::string_view text, std::string_view kept = {});

/// Returns `text` without leading whitespace, including non-ASCII spaces.
std::string_view after_space(std::string_view text);

/// Returns `text` with the letters A to Z in lower case.
std::string lower_case(std::string_view text);

}  // namespace hearsay
