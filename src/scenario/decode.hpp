#pragma once

// From the bytes of a file, as an editor or a shell saved them, to UTF-8.

#include <optional>
#include <string>
#include <string_view>

namespace hearsay::scenario {

/// Converts UTF-16 and UTF-32 that begin with a byte order mark or an ASCII character, and line ends that are
/// only a carriage return. Leaves other text as it is. Nothing if the bytes are not text.
std::optional<std::string> decoded(std::string bytes);

bool is_utf8(std::string_view bytes);

/// Returns UTF-8 with one character from U+0000 to U+00FF for each byte.
std::string from_latin1(std::string_view bytes);

/// The reverse. Returns nothing if the text has another character.
std::optional<std::string> to_latin1(std::string_view text);

}  // namespace hearsay::scenario
