#pragma once

namespace hearsay::live {

/// Prepares libevent and libcurl; further calls do nothing. Both may crash if an allocation fails, and no
/// exception may pass through them. So from now on, such a failure ends the program by std::terminate.
void start_libraries();

}  // namespace hearsay::live
