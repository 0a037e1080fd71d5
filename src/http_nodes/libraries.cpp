#include "http_nodes/libraries.hpp"

#include <curl/curl.h>
#include <event2/event.h>

#include <cstdlib>
#include <cstring>
#include <exception>
#include <new>
#include <string>

#include "base/errors.hpp"

namespace hearsay::http_nodes {
namespace {

/// Returns `memory`, or terminates if its allocation has failed. The exception is thrown and caught so that
/// the terminate handler can report the reason.
void* or_terminate(void* memory, std::size_t size) try {
  if (memory == nullptr && size > 0) throw std::bad_alloc();
  return memory;
} catch (const std::bad_alloc&) {
  std::terminate();
}

void* checked_malloc(std::size_t size) { return or_terminate(std::malloc(size), size); }
void* checked_calloc(std::size_t count, std::size_t size) {
  return or_terminate(std::calloc(count, size), size);
}
void* checked_realloc(void* old, std::size_t size) { return or_terminate(std::realloc(old, size), size); }
char* checked_strdup(const char* text) { return static_cast<char*>(or_terminate(strdup(text), 1)); }

[[noreturn]] void throw_curl_error(const char* reason) {
  throw CannotRun(std::string("libcurl failed: ") + reason);
}

}  // namespace

void start_libraries() {
  static const CURLcode result = [] {
    event_set_mem_functions(checked_malloc, checked_realloc, std::free);
    return curl_global_init_mem(CURL_GLOBAL_DEFAULT, checked_malloc, std::free, checked_realloc,
                                checked_strdup, checked_calloc);
  }();
  check_curl(result);
}

void check_curl(CURLcode result) {
  if (result != CURLE_OK) throw_curl_error(curl_easy_strerror(result));
}

void check_curl(CURLMcode result) {
  if (result != CURLM_OK) throw_curl_error(curl_multi_strerror(result));
}

void check_curl(CURLUcode result) {
  if (result != CURLUE_OK) throw_curl_error(curl_url_strerror(result));
}

}  // namespace hearsay::http_nodes
