#include "cli/print.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <system_error>

#include "base/secret_mask.hpp"
#include "base/unicode.hpp"
#include "cli/exit_code.hpp"
#include "report/table.hpp"

namespace hearsay::cli {
namespace {

int first_error = 0;  // The `errno` of the first failed write to stdout, or 0.

const runner::Stopwatch& since_launch() {
  static const runner::Stopwatch stopwatch;
  return stopwatch;
}

std::atomic<Duration> last_output = 0;

void note_error(bool failed) {
  if (failed && first_error == 0) first_error = errno;
}

/// If `text` starts with one of the colour codes that Hearsay uses, returns the length of that code.
/// Otherwise returns 0.
std::size_t own_colour(std::string_view text) {
  for (const std::string_view code : {"\x1b[31m", "\x1b[32m", "\x1b[33m", "\x1b[0m"})
    if (text.starts_with(code)) return code.size();
  return 0;
}

/// Inserts a backslash into each "::" at the start of a line, and into each "##[", so that GitHub Actions
/// does not execute them as workflow commands. GitHub skips any Unicode whitespace at the start of a line, so
/// a line's start extends to its first visible ASCII character.
std::string without_commands(std::string_view text) {
  std::string out;
  bool begins_line = true;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if ((begins_line && text.substr(at, 2) == "::") || (letter == '[' && out.ends_with("##"))) out += '\\';
    out += letter;
    const bool is_visible = letter > ' ' && letter <= '~';
    begins_line = letter == '\n' || (begins_line && !is_visible);
  }
  return out;
}

/// Returns the value of an environment variable, or an empty string if it is not set.
std::string_view variable_text(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace

std::string harmless(std::string_view plain, bool colour) {
  const std::string masked = masked_report(plain);
  std::string out;
  for (std::string_view text = masked; !text.empty();) {
    const std::size_t code = colour ? own_colour(text) : 0;
    const std::string_view part = text.substr(0, code > 0 ? code : text.find('\x1b', 1));
    out += code > 0 ? std::string(part) : printable(part, "\n\t");
    text.remove_prefix(part.size());
  }
  return without_commands(out);
}

void print(std::string_view text) { print(VerbatimText{harmless(text)}); }

void print(const VerbatimText& verbatim) {
  const std::string& text = verbatim.text;
  if (!text.empty()) last_output = since_launch().passed();
  note_error(std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0);
}

bool lost_output() { return first_error != 0; }

void print_notice(std::string_view text) { print_notice(VerbatimText{harmless(text)}); }

void print_notice(const VerbatimText& verbatim) {
  if (!verbatim.text.empty()) last_output = since_launch().passed();
  static_cast<void>(std::fwrite(verbatim.text.data(), 1, verbatim.text.size(), stderr));
  std::fflush(stderr);
}

void print_error(std::string_view problems) {
  if (isatty(STDERR_FILENO) != 1) return print_notice(problems);
  while (!problems.empty()) {
    const std::size_t end = std::min(problems.find('\n'), problems.size());
    print_notice(report::wrapped(problems.substr(0, end), 2, columns_of(STDERR_FILENO)) + '\n');
    problems.remove_prefix(std::min(end + 1, problems.size()));
  }
}

bool takes_escape_codes(int descriptor) { return isatty(descriptor) == 1 && variable_text("TERM") != "dumb"; }

bool takes_colours(int descriptor) {
  return takes_escape_codes(descriptor) && variable_text("NO_COLOR").empty();
}

Duration time_since_output() { return since_launch().passed() - last_output; }

std::size_t columns_of(int descriptor) {
  winsize terminal{};
  if (ioctl(descriptor, TIOCGWINSZ, &terminal) == 0 && terminal.ws_col > 0) return terminal.ws_col;
  const char* const asked = std::getenv("COLUMNS");
  constexpr int kMin = 40;
  const int columns = asked == nullptr ? 0 : std::atoi(asked);
  return columns >= kMin ? static_cast<std::size_t>(columns) : 80;
}

int exit_code_of_output(int exit_code) {
  note_error(std::fflush(stdout) != 0);
  if (!lost_output()) return exit_code;
  if (first_error != EPIPE)
    print_notice("cannot write to standard output: " + std::generic_category().message(first_error) + "\n");
  return worse(exit_code, kCannotRun);
}

}  // namespace hearsay::cli
