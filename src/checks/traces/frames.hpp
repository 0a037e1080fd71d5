#pragma once

// Distinguishes the stack frames of the user's code ("own" frames) from those of libraries and runtimes.

#include <span>
#include <string>
#include <string_view>

#include "base/process_exit.hpp"

namespace hearsay::checks {

/// Whether the program or library at `path` is a script interpreter, whose native frames say nothing about
/// the user's code.
bool is_interpreter(std::string_view path);

/// Returns the innermost frame of the user's code: the name of its function, or else its file and offset.
/// Returns "" if the stack has no such frame, or belongs to an interpreter.
std::string own_frame_in(std::span<const Frame> stack);

/// Returns the callers of the frame that `own_frame_in` selects.
std::span<const Frame> callers_of_own_frame(std::span<const Frame> stack);

/// Returns the function in a line of a Go stack trace. Returns "" for other lines, and for the standard
/// library.
std::string_view own_function_of_go(std::string_view line);

/// Like `own_function_of_go`, for Java.
std::string_view own_function_of_java(std::string_view line);

}  // namespace hearsay::checks
