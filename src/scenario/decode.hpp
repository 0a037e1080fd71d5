#pragma once

// From the bytes of a file, as an editor or a shell saved them, to UTF-8.

#include <optional>
#include <string>

namespace hearsay::scenario {

/// Converts UTF-16 and UTF-32 that begin with a byte order mark or an ASCII character, and line ends that are
/// only a carriage return. Leaves other text as it is. Nothing if the bytes are not text.
std::optional<std::string> decoded(std::string bytes);

}  // namespace hearsay::scenario
