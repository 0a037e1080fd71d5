#pragma once

#include <string_view>

#include "host/thread.hpp"

namespace hearsay::host {

bool is_python(std::string_view program);

/// Whether a thread that is about to end Python with the status 1 has come from `sys.exit`. Python exits with
/// 1 after that and after an uncaught exception, and both may have printed the same trace.
bool is_in_sys_exit(const Thread& thread, Nanos now);

}  // namespace hearsay::host
