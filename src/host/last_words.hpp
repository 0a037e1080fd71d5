#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <vector>

namespace hearsay::host {

/// Longer lines are cut.
inline constexpr std::size_t kMaxWords = 2'000;

/// The line of a log that most likely says why a program ended. That is the first panic or failed assertion,
/// or else an error among the last lines outside a stack trace, or else the last of these. Empty if there is
/// none.
std::string last_words_in(std::istream& log);

/// The last lines of a log, with the stack trace of a crash: at most 20.
std::vector<std::string> end_of(std::istream& log);

}  // namespace hearsay::host
