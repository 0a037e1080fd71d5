#pragma once

// Parses the stack traces that Go, Rust, Java, .NET, Python, Node.js and Ruby print for a panic or an
// exception.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::checks {

using Lines = std::span<const std::string_view>;

/// Identifies one error of a trace, which may have several if one error wraps another. `reason` is its
/// message, without the parts that vary between runs, such as numbers. `frame` is the innermost function of
/// the user's code in its stack.
struct ErrorName {
  std::string reason;
  std::string frame;

  bool operator==(const ErrorName&) const = default;
};

/// A parsed stack trace. If errors wrap each other, `frame` belongs to the innermost error, and `reason`
/// joins the messages of all; see causes.hpp.
struct Trace {
  std::size_t first_line;
  /// The message, without the parts that vary between runs, such as "panic: close of closed channel".
  std::string reason;
  std::string frame;  ///< The innermost frame of the user's code. Empty if the trace has none.

  /// The exit status if this trace ends the program. For a runtime that aborts, it is the status that a
  /// parent shell reports.
  int status;

  /// Whether the program printed the trace itself, or the runtime always continues after such a trace.
  bool is_caught = false;

  /// Whether the error ends only its thread, unless that thread then ends the program.
  bool is_of_a_thread = false;

  /// The errors of the trace, the outermost first. After them come alternative (message, frame) pairs for the
  /// same trace, such as those that earlier releases of Hearsay derived from it. With these, a signature that
  /// a user saved with such a release still matches.
  std::vector<ErrorName> chain = {};
};

/// Returns the traces that may have ended the program. The lines may have a log prefix, and may be mixed with
/// other output.
std::vector<Trace> uncaught_traces_in(Lines lines);

/// Whether `line` may be the first line of a panic, or of an exception that ends only a thread or a request.
bool begins_panic(std::string_view line);

/// Returns the traces of all panics and exceptions that a program has survived. Each starts at a line for
/// which `begins_panic` holds.
std::vector<Trace> survived_traces_in(Lines lines);

}  // namespace hearsay::checks
