#pragma once

#include <string_view>

#include "host/thread.hpp"

namespace hearsay::host {

bool is_python(std::string_view program);

/// Whether `thread`, which is about to end Python with status 1, got there through `sys.exit`. Python also
/// exits with 1 after an uncaught exception, and both cases may have printed the same traceback.
bool is_in_sys_exit(const Thread& thread, Nanos now);

}  // namespace hearsay::host
