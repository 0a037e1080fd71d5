#pragma once

#include <istream>
#include <string>
#include <vector>

namespace hearsay::host {

/// The line of a log that most likely says why a program ended, cut after 200 bytes. That is the first panic
/// of Go or Rust, or else the last line outside a stack trace. Empty if there is none.
std::string last_words_in(std::istream& log);

/// The last lines of a log, with the stack trace of a crash: at most 20, of at most 300 bytes.
std::vector<std::string> end_of(std::istream& log);

}  // namespace hearsay::host
