#pragma once

// Unwinds and symbolizes the stack of another thread. That thread must be stopped, and the calling thread
// must be its ptrace tracer.

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <vector>
#include "base/process_exit.hpp"

namespace hearsay::host {

inline constexpr std::size_t kMaxFrames = 64;

/// One code address for each stack frame, innermost first. Empty if the stack cannot be read.
using Backtrace = std::vector<std::uint64_t>;
Backtrace backtrace_of(pid_t thread);

/// Symbolizes each address of `backtrace`. `thread` may be any thread of the process that it came from.
/// Symbols are looked up only in local files.
std::vector<Frame> frames_of(pid_t thread, const Backtrace& backtrace);

}  // namespace hearsay::host
