#include "host/file_limit.hpp"

#include <fmt/format.h>

#include <atomic>

#include "base/errors.hpp"
#include "base/raise_file_limit.hpp"

namespace hearsay::host {
namespace {

std::atomic<bool> has_used_all_files = false;

}  // namespace

const rlimit& file_limit() {
  static const rlimit first = raise_file_limit().original;
  return first;
}

/// Linux allocates the lowest free descriptor, so a high number means that the table is almost full.
/// `kUncounted` allows for the few files that streams and libraries open without a `Descriptor`.
void count_open_file(int number) {
  constexpr rlim_t kUncounted = 8;
  if (number >= 0 && static_cast<rlim_t>(number) + kUncounted >= file_limit().rlim_max)
    has_used_all_files = true;
}

void check_open_files() {
  if (has_used_all_files)
    throw CannotRun(
        fmt::format("Hearsay needs more than its limit of {} open files, since it holds the sockets of all "
                    "nodes. Raise the hard limit, "
                    "which `ulimit -Hn` shows, or use fewer nodes or --jobs",
                    file_limit().rlim_max));
}

}  // namespace hearsay::host
