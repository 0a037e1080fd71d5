#pragma once

#include <string_view>

#include "programs/host/thread.hpp"

namespace hearsay::host {

/// Whether a thread that is about to end the program at this path has come from Python's `sys.exit`. Python
/// exits with 1 after that and after an uncaught exception, and both may have printed the same trace.
bool is_in_sys_exit(const Thread& thread, std::string_view program);

}  // namespace hearsay::host
