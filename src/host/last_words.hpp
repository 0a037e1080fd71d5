#pragma once

#include <istream>
#include <string>

namespace hearsay::host {

/// The line of a log that most likely says why a program ended, cut after 200 bytes. That is the first panic
/// of Go or Rust, or else the last line outside a stack trace. Empty if there is none.
std::string last_words_in(std::istream& log);

}  // namespace hearsay::host
