#pragma once

// All output to stdout and stderr goes through these functions. Human-readable text may quote scenarios and
// the logs of programs, so it is sanitized first: see `harmless`.

#include <cstddef>
#include <string>
#include <string_view>

#include "runner/progress.hpp"

namespace hearsay::cli {

/// Text that is printed without sanitizing, such as a result in a file format, or Hearsay's own commands for
/// GitHub Actions.
struct VerbatimText {
  std::string text;
};

/// Masks secrets, and neutralizes anything that a terminal or GitHub Actions would interpret. Control
/// characters are escaped, except for newlines, tabs and, with `colour`, Hearsay's own colour codes. A
/// backslash is inserted into "##[" anywhere, and before "::" at the start of a line.
std::string harmless(std::string_view plain, bool colour = false);

/// Prints to standard output, and flushes it. If that fails, the text is lost, and `lost_output` returns
/// true.
void print(std::string_view text);
void print(const VerbatimText& verbatim);

/// Whether a write to standard output has failed.
bool lost_output();

/// Prints a notice to stderr. Use it only for text that the results do not depend on.
void print_notice(std::string_view text);
void print_notice(const VerbatimText& verbatim);

/// Prints problems to stderr, one per line. Lines are wrapped only on a terminal, since editors and logs need
/// them unbroken.
void print_error(std::string_view problems);

/// Whether the descriptor is a terminal that understands escape codes. With TERM=dumb, none does.
bool takes_escape_codes(int descriptor);

/// Whether text for this descriptor should be coloured. A non-empty NO_COLOR turns colours off.
bool takes_colours(int descriptor);

Duration time_since_output();

/// Returns the `Heartbeat` as a listener. `quiet` silences it for the rest of the command, except for
/// notices.
runner::Listener& progress_line(bool quiet = false);

/// Returns the width of the terminal. If the descriptor is not a terminal, returns $COLUMNS, or 80.
std::size_t columns_of(int descriptor);

/// Returns the final exit code, given the code so far. If a write to stdout has failed, that is the worse of
/// `exit_code` and `kCannotRun`. The error is then also printed, unless the reader merely closed the pipe.
int exit_code_of_output(int exit_code);

}  // namespace hearsay::cli
