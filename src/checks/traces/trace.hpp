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

/// One error in the chain of a trace: its masked message, and its innermost frame in the user's code.
struct ErrorName {
  std::string reason;
  std::string frame;

  bool operator==(const ErrorName&) const = default;
};

/// A parsed stack trace. With a chain of errors, `frame` belongs to the innermost one, and `reason` names
/// them all; see causes.hpp.
struct Trace {
  std::size_t first_line;
  std::string reason;  ///< The masked message, such as "panic: close of closed channel".
  std::string frame;   ///< The innermost frame of the user's code. Empty if the trace has none.

  /// The exit status if this trace ends the program. For a runtime that aborts, it is the status that a
  /// parent shell reports.
  int status;

  /// Whether the program printed the trace itself, or the runtime always continues after such a trace.
  bool is_caught = false;

  /// Whether the error ends only its thread, unless that thread then ends the program.
  bool is_of_a_thread = false;

  /// The errors of the trace, the outermost first. They are followed by any other names that earlier releases
  /// of Hearsay gave the trace.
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
