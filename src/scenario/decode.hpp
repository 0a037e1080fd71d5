#pragma once

// Distinguishes text from binary data, and converts between UTF-8 and Latin-1.

#include <optional>
#include <string>
#include <string_view>

namespace hearsay::scenario {

/// Returns `bytes` as text, or nothing if they contain a zero byte. If there is no line feed at all, carriage
/// returns become line feeds.
std::optional<std::string> as_text(std::string bytes);

bool is_utf8(std::string_view bytes);

/// Returns UTF-8 with one character from U+0000 to U+00FF for each byte.
std::string from_latin1(std::string_view bytes);

/// The inverse of `from_latin1`. Returns nothing if `text` is invalid or has a character above U+00FF.
std::optional<std::string> to_latin1(std::string_view text);

}  // namespace hearsay::scenario
