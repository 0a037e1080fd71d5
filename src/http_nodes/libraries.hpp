#pragma once

#include <curl/curl.h>

namespace hearsay::http_nodes {

/// Initializes libevent and libcurl. Further calls do nothing. Both libraries may crash if an allocation
/// fails, and no exception may pass through them. So their allocators are replaced by ones that call
/// `std::terminate` on failure.
void start_libraries();

/// Each throws `CannotRun` with libcurl's error message, unless `result` is a success.
void check_curl(CURLcode result);
void check_curl(CURLMcode result);
void check_curl(CURLUcode result);

}  // namespace hearsay::http_nodes
