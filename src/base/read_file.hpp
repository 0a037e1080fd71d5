#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <system_error>

namespace hearsay {

/// Returns the contents of a file, up to `max` bytes. On failure, throws `CannotRun` with the path and the
/// cause.
std::string read_file(const std::string& path, std::size_t max = std::string::npos);

/// Like the overload above, but a failure sets `error` and returns "".
std::string read_file(const std::string& path, std::error_code& error, std::size_t max = std::string::npos);

/// Returns why `path` should not be read, or nothing if it is a regular file. Pipes and devices are rejected,
/// because reading them may never end.
std::optional<std::string> why_not_readable(const std::string& path);

}  // namespace hearsay
