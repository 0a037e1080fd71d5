#include "programs/host/limits.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include "base/free_memory.hpp"
#include "programs/host/descriptor.hpp"

namespace hearsay::host {

/// A quota shows only when a write fails.
std::string why_no_room(const std::string& folder) {
  constexpr std::size_t kSmall = 65'536;
  std::string path = folder + "/.room-XXXXXX";
  const Descriptor file(mkostemp(path.data(), O_CLOEXEC));
  if (!file) return std::generic_category().message(errno);
  unlink(path.c_str());
  rlimit limit = {};
  getrlimit(RLIMIT_FSIZE, &limit);
  if (limit.rlim_cur < kSmall) return std::generic_category().message(EFBIG);
  const int error = posix_fallocate(file.number(), 0, kSmall);
  return error == 0 ? "" : std::generic_category().message(error);
}

double most_memory_of_node() {
  const auto machine = static_cast<double>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
  return std::min({machine, memory_of_container(), memory_by_ulimit().value_or(machine)}) / 2;
}

}  // namespace hearsay::host
