#pragma once

// Tells text from other bytes, and converts between UTF-8 and Latin-1.

#include <optional>
#include <string>
#include <string_view>

namespace hearsay::scenario {

/// Returns nothing if there is a zero byte. Line ends that are only a carriage return become line feeds.
std::optional<std::string> as_text(std::string bytes);

bool is_utf8(std::string_view bytes);

/// Returns UTF-8 with one character from U+0000 to U+00FF for each byte.
std::string from_latin1(std::string_view bytes);

/// The reverse. Returns nothing if the text has another character.
std::optional<std::string> to_latin1(std::string_view text);

}  // namespace hearsay::scenario
