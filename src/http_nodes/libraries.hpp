#pragma once

#include <curl/curl.h>

namespace hearsay::http_nodes {

/// Prepares libevent and libcurl; further calls do nothing. Both may crash if an allocation fails, and no
/// exception may pass through them. So from now on, such a failure ends the program by std::terminate.
void start_libraries();

/// Each throws CannotRun with libcurl's reason, unless the result is a success.
void check_curl(CURLcode result);
void check_curl(CURLMcode result);
void check_curl(CURLUcode result);

}  // namespace hearsay::http_nodes
