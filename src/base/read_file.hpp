#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <system_error>

namespace hearsay {

/// Returns the bytes of a file, or the first `max` of them. Throws CannotRun with the path and the cause.
std::string read_file(const std::string& path, std::size_t max = std::string::npos);

/// The same, but a failure sets `error` and returns "".
std::string read_file(const std::string& path, std::error_code& error, std::size_t max = std::string::npos);

/// Says why a file must not be opened, since a pipe or a device may never end. Returns nothing for a regular
/// file.
std::optional<std::string> why_not_readable(const std::string& path);

}  // namespace hearsay
