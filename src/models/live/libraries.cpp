#include "models/live/libraries.hpp"

#include <curl/curl.h>
#include <event2/event.h>

#include <cstdlib>
#include <cstring>
#include <exception>
#include <new>

namespace hearsay::live {
namespace {

/// Returns `memory`, unless its allocation has failed. The exception tells the terminate handler the reason.
void* or_terminate(void* memory, std::size_t size) try {
  if (memory == nullptr && size > 0) throw std::bad_alloc();
  return memory;
} catch (const std::bad_alloc&) {
  std::terminate();
}

void* sure_malloc(std::size_t size) { return or_terminate(std::malloc(size), size); }
void* sure_calloc(std::size_t count, std::size_t size) {
  return or_terminate(std::calloc(count, size), size);
}
void* sure_realloc(void* old, std::size_t size) { return or_terminate(std::realloc(old, size), size); }
char* sure_strdup(const char* text) { return static_cast<char*>(or_terminate(strdup(text), 1)); }

}  // namespace

void start_libraries() {
  static const CURLcode result = [] {
    event_set_mem_functions(sure_malloc, sure_realloc, std::free);
    return curl_global_init_mem(CURL_GLOBAL_DEFAULT, sure_malloc, std::free, sure_realloc, sure_strdup,
                                sure_calloc);
  }();
  if (result != CURLE_OK) throw std::bad_alloc();
}

}  // namespace hearsay::live
