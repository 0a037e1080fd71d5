#pragma once

// Reads the stack of a thread that the calling thread traces, and that is stopped.

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <vector>
#include "base/process_exit.hpp"

namespace hearsay::host {

inline constexpr std::size_t kMaxFrames = 64;

/// An address in the code of each frame, the innermost first. Empty if the stack cannot be read.
using Backtrace = std::vector<std::uint64_t>;
Backtrace backtrace_of(pid_t thread);

/// Names each frame. The thread may be any of that process. Symbols come only from files of this
/// machine.
std::vector<Frame> frames_of(pid_t thread, const Backtrace& backtrace);

}  // namespace hearsay::host
