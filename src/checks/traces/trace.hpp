#pragma once

// Reads the traces that Go, Rust, Java, .NET, Python, Node.js and Ruby print for a panic or an exception.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::checks {

using Lines = std::span<const std::string_view>;

/// One error of a trace, which may wrap another.
struct ErrorName {
  std::string reason;
  std::string frame;

  bool operator==(const ErrorName&) const = default;
};

/// Of several errors, `frame` is that of the innermost, and `reason` names all: see causes.hpp.
struct Trace {
  std::size_t first_line;
  std::string reason;  ///< It is masked: "panic: close of closed channel".
  std::string frame;   ///< The first frame of the program itself. Empty if the trace has none.

  /// The runtime exits with this status if the trace ends the program. If it aborts, its shell does.
  int status;

  /// The program has printed the trace itself, or the runtime always goes on after such a trace.
  bool is_caught = false;

  /// The trace ends only its thread, unless that thread then ends the program.
  bool is_of_a_thread = false;

  /// Its errors, the outermost first, and then any other name that an earlier release gave the trace.
  std::vector<ErrorName> chain = {};
};

/// The traces that may have ended the program. The lines may have a prefix, and other lines may be between.
std::vector<Trace> uncaught_traces_in(Lines lines);

/// Whether a line may be the first of a panic, or of an exception that ends only a thread or a request.
bool begins_panic(std::string_view line);

/// All such traces in the lines of a program that has gone on.
std::vector<Trace> survived_traces_in(Lines lines);

}  // namespace hearsay::checks
