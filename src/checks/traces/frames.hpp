#pragma once

// Tells the frames of the user's program from those of libraries and runtimes.

#include <span>
#include <string>
#include <string_view>

#include "base/process_exit.hpp"

namespace hearsay::checks {

/// Whether this program or library runs scripts, so that its frames say nothing about the user's code.
bool is_interpreter(std::string_view path);

/// The innermost frame of the program itself: the name of its function, or else its offset. Empty if the
/// stack has none, or is that of an interpreter.
std::string own_frame_in(std::span<const Frame> stack);

/// The frames outside of that one.
std::span<const Frame> callers_of_own_frame(std::span<const Frame> stack);

/// The function in a line of a trace of Go. Empty for other lines, and for the standard library.
std::string_view own_function_of_go(std::string_view line);

/// The same for Java.
std::string_view own_function_of_java(std::string_view line);

}  // namespace hearsay::checks
