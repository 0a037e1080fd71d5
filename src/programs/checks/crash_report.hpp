#pragma once

// Reads what a program prints as it crashes, and its stack. It knows C, C++, Go, Rust, Java, Python, Node.js
// and Ruby.

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/ending.hpp"

namespace hearsay::checks {

struct CrashReport {
  std::size_t first_line;  ///< that announces the end
  std::string reason;      ///< masked: "panic: close of closed channel"

  /// The first frame of the program itself in the printed trace. Empty if the reason names the place. Nothing
  /// if only the stack can tell.
  std::optional<std::string> frame = {};

  bool is_panic = false;  ///< it tells of a panic or an uncaught exception, and the exit status fits that
};

/// Nothing if none of the last lines of a program announces this ending.
std::optional<CrashReport> crash_report_in(std::span<const std::string_view> lines, const Ending& ending);

/// Masks a message, and also what it quotes: that is data, such as a key that is missing.
std::string without_data(std::string_view message);

/// The function in a line of a trace of Go. Empty for other lines, and for the standard library.
std::string_view own_function_of_go(std::string_view line);

/// Whether this program or library runs scripts, so that its frames say nothing about the user's code.
bool is_interpreter(std::string_view path);

/// The innermost frame of the program itself: the name of its function, or else its offset. Empty if the
/// stack has none, or is that of an interpreter.
std::string own_frame_in(std::span<const Frame> stack);

}  // namespace hearsay::checks
