#include "host/last_words.hpp"

#include <algorithm>
#include <cctype>
#include <deque>
#include <optional>
#include <string_view>

#include "base/text.hpp"

namespace hearsay::host {
namespace {

bool is_panic(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ") ||
         (line.starts_with("thread '") && line.find(" panicked at ") != std::string_view::npos);
}

/// Runtimes indent most lines of a stack trace. Node.js ends it with its version.
bool is_of_stack_trace(std::string_view line) {
  return line.find_first_not_of(" \t\r") != 0 || line.starts_with("Node.js v") ||
         line.starts_with("Stack backtrace:");
}

}  // namespace

/// Go and Rust write the cause first, and then may write more lines than anybody reads.
std::vector<std::string> end_of(std::istream& log) {
  constexpr std::size_t kMostLines = 20;
  constexpr std::size_t kBefore = 3;  // a panic
  constexpr std::size_t kMostBytes = 300;
  std::deque<std::string> lines;
  std::optional<std::size_t> left;  // to take after a panic
  for (std::string line; std::getline(log, line);) {
    if (is_panic(line)) left = kMostLines - kBefore;
    if (trimmed(line).empty() || (left && *left == 0)) continue;
    if (left) --*left;
    lines.push_back(line.substr(0, kMostBytes));
    if (lines.size() > kMostLines) lines.pop_front();
  }
  return {lines.begin(), lines.end()};
}

std::string last_words_in(std::istream& log) {
  constexpr std::size_t kMost = 200;
  std::string words;
  bool goes_on = false;  // the words end with a colon, as in "Caused by:"
  for (std::string line; (goes_on || !is_panic(words)) && std::getline(log, line);) {
    if (std::ranges::none_of(line, [](unsigned char letter) { return std::isalpha(letter); })) continue;
    if (goes_on && (is_panic(words) || is_of_stack_trace(line))) {
      words.append(" ").append(trimmed(line));
      goes_on = false;
    } else if (!is_of_stack_trace(line)) {
      words = line;
      goes_on = line.ends_with(':');
    }
  }
  return words.substr(0, kMost);
}

}  // namespace hearsay::host
