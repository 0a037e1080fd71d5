#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <vector>

namespace hearsay::host {

/// The maximum length of a returned line, in bytes. Longer lines are truncated.
inline constexpr std::size_t kMaxWords = 2'000;

/// Returns the log line that most likely explains why a program ended. That is the first panic or failed
/// assertion, or else an error among the last lines, or else the last line. Lines of stack traces are
/// skipped. Returns an empty string if there is no such line.
std::string last_words_in(std::istream& log);

/// Returns at most 20 lines from the end of a log. If the log has a panic, they show the panic and the start
/// of its stack trace.
std::vector<std::string> end_of(std::istream& log);

}  // namespace hearsay::host
