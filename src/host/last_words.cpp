#include "host/last_words.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <deque>
#include <optional>
#include <string_view>

#include "base/error_words.hpp"
#include "base/text.hpp"

namespace hearsay::host {
namespace {

bool is_panic(std::string_view line) {
  return line.contains("=== ASSERTION FAILED") ||
         (line.contains(": Assertion ") && line.contains(" failed")) || line.starts_with("panic: ") ||
         line.starts_with("fatal error: ") ||
         (line.starts_with("thread '") && line.contains(" panicked at "));
}

/// Whether `line` belongs to a stack trace. Runtimes indent most such lines. Node.js also prints unindented
/// ones: its version, and where a module was required or an error was emitted.
bool is_of_stack_trace(std::string_view line) {
  return continues_log_line(line) ||
         std::ranges::any_of(
             std::array{"Stack backtrace:", "Node.js v", "Require stack:", "- /", "Emitted 'error' event"},
             [line](const char* begin) { return line.starts_with(begin); });
}

}  // namespace

/// The excerpt ends shortly after the last panic, since Go and Rust print the cause first, and a long stack
/// trace may follow.
std::vector<std::string> end_of(std::istream& log) {
  constexpr std::size_t kMaxLines = 20;
  constexpr std::size_t kLinesBeforePanic = 3;  // The lines of context to keep before a panic.
  std::deque<std::string> lines;
  std::optional<std::size_t> left;  // How many more lines to take. Unset until there is a panic.
  for (std::string line; std::getline(log, line);) {
    if (is_panic(line)) left = kMaxLines - kLinesBeforePanic;
    if (trimmed(line).empty() || (left && *left == 0)) continue;
    if (left) --*left;
    lines.push_back(line.substr(0, kMaxWords));
    if (lines.size() > kMaxLines) lines.pop_front();
  }
  return {lines.begin(), lines.end()};
}

std::string last_words_in(std::istream& log) {
  constexpr std::size_t kMaxAfterError = 5;  // How many lines, such as "shutting down", may follow the error.
  std::string words;
  std::string error;
  std::size_t after_error = 0;
  bool continues = false;  // Whether `words` continues on the next line, as after "Caused by:".
  for (std::string line; (continues || !is_panic(words)) && std::getline(log, line);) {
    if (std::ranges::none_of(line, [](unsigned char letter) { return std::isalpha(letter); })) continue;
    if (continues && (is_panic(words) || is_of_stack_trace(line))) {
      words.append(" ").append(trimmed(line));
      continues = false;
    } else if (!is_of_stack_trace(line)) {
      words = line;
      continues = line.ends_with(':') || (is_panic(line) && line.ends_with("==="));
      ++after_error;
    }
    if (!has_error_word(words) && !is_panic(words)) continue;
    error = words;
    after_error = 0;
  }
  return (error.empty() || after_error > kMaxAfterError ? words : error).substr(0, kMaxWords);
}

}  // namespace hearsay::host
