#include "host/limits.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <sstream>
#include <system_error>

#include "host/descriptor.hpp"
#include "host/proc.hpp"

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

std::uint64_t most_memory_of_node() {
  static const std::uint64_t most = [] {
    auto all = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
    if (const std::uint64_t of_group =
            std::strtoull(read_small_file("/sys/fs/cgroup/memory.max").c_str(), nullptr, 10);
        of_group > 0)
      all = std::min(all, of_group);
    rlimit limit = {};
    getrlimit(RLIMIT_RSS, &limit);
    return std::min<std::uint64_t>(all, limit.rlim_cur) / 2;
  }();
  return most;
}

std::uint64_t memory_of(pid_t process) {
  std::istringstream pages(read_small_file(fmt::format("/proc/{}/statm", process)));
  std::uint64_t all = 0;
  std::uint64_t resident = 0;
  std::uint64_t shared = 0;
  pages >> all >> resident >> shared;
  return (resident - std::min(shared, resident)) * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace hearsay::host
