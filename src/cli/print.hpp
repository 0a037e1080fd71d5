#pragma once

// All output goes through here. Text for people may hold what users wrote, so it is made harmless first.

#include <cstddef>
#include <string>
#include <string_view>

#include "runner/progress.hpp"

namespace hearsay::cli {

/// Text that is printed exactly as it is: results in a format, and Hearsay's own commands to GitHub.
struct VerbatimText {
  std::string text;
};

/// The text without secrets, and with nothing that a terminal or GitHub Actions would obey. Control
/// characters are escaped, except line ends, tabs and, with `colour`, the colours of verdicts. A backslash
/// breaks "::" at the beginning of a line, and "##[" anywhere.
std::string harmless(std::string_view plain, bool colour = false);

/// Prints to standard output, and flushes it. If that fails, the text is lost, and `lost_output` returns
/// true.
void print(std::string_view text);
void print(const VerbatimText& verbatim);

/// Whether something could not be printed.
bool lost_output();

/// Prints a notice to stderr. The results must be complete without it.
void print_notice(std::string_view text);
void print_notice(const VerbatimText& verbatim);

/// Prints problems to stderr, one per line. Wraps the lines only on a terminal: editors and logs need whole
/// ones.
void print_error(std::string_view problems);

/// Whether the descriptor is a terminal that understands escape codes. With TERM=dumb, none does.
bool takes_escape_codes(int descriptor);

/// Whether text for this descriptor gets colours. A NO_COLOR that is not empty turns them off.
bool takes_colours(int descriptor);

Duration time_since_output();

/// Returns the heartbeat, as a listener. With `quiet`, it shows only notices.
runner::Listener& progress_line(bool quiet = false);

/// How many columns a terminal has. Elsewhere, as many as $COLUMNS says, or 80.
std::size_t columns_of(int descriptor);

/// Call this at the end, with the exit code so far. If output was lost, returns the worse of `exit_code` and
/// kCannotRun. Then it also prints why, unless the reader just closed the pipe.
int exit_code_of_output(int exit_code);

}  // namespace hearsay::cli
