#include "host/syscalls/file_writes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string>

#include "base/file_status.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {

int written_descriptor(const Syscall& call) {
  switch (call.number()) {
    case SYS_write:
    case SYS_writev:
    case SYS_pwrite64:
    case SYS_pwritev:
    case SYS_pwritev2:
    case SYS_sendfile:
      return call.integer(0);
    case SYS_copy_file_range:
    case SYS_splice:
      return call.integer(2);
    default:
      return -1;
  }
}

FileWrite write_in(const Syscall& call, int descriptor) {
  const auto offset = static_cast<off_t>(call.argument(3));
  switch (call.number()) {
    case SYS_write:
    case SYS_writev:
      return {descriptor, {}, total_size_of(buffers_of(call))};
    case SYS_pwrite64:
      return {descriptor, offset, call.argument(2)};
    case SYS_sendfile:
      return {descriptor, {}, call.argument(3)};
    case SYS_copy_file_range:
    case SYS_splice:
      return {descriptor, offset == 0 ? std::nullopt : std::optional(call.get<off_t>(3)), call.argument(4)};
    default:
      return {descriptor, offset < 0 ? std::nullopt : std::optional(offset), total_size_of(buffers_of(call)),
              call.number() == SYS_pwritev2 ? call.integer(5) : 0};
  }
}

off_t offset_of(const Syscall& call, const FileWrite& write) {
  if ((open_flags_of(call, write.descriptor) & O_APPEND) != 0 || (write.flags & RWF_APPEND) != 0)
    return status_of_file(place_at(call, write.descriptor)).st_size;
  return write.offset ? *write.offset : file_info(call.process.id(), write.descriptor, "pos:", 10);
}

bool is_synchronous(const Syscall& call, const FileWrite& write) {
  return (write.flags & (RWF_DSYNC | RWF_SYNC)) != 0 ||
         (open_flags_of(call, write.descriptor) & O_DSYNC) != 0;
}

long open_flags_of(const Syscall& call, int descriptor) {
  return file_info(call.process.id(), descriptor, "flags:", 8);
}

std::uint64_t total_size_of(const std::vector<Buffer>& buffers) {
  std::uint64_t size = 0;
  for (const Buffer& buffer : buffers) size += buffer.size;
  return size;
}

std::vector<MappedRange> mapped_ranges_of(const Syscall& call) {
  const auto page = static_cast<std::uint64_t>(getpagesize());
  std::vector<MappedRange> all;
  std::ifstream maps(fmt::format("/proc/{}/maps", call.process.id()));
  for (std::string line; std::getline(maps, line);) {
    char* dash = nullptr;
    const std::uint64_t begin = std::strtoull(line.c_str(), &dash, 16);
    const std::uint64_t end = std::strtoull(dash + 1, &dash, 16);
    const std::uint64_t offset = std::strtoull(dash + sizeof " rw-s", nullptr, 16);
    const std::uint64_t from = std::max(begin, call.argument(0));
    const std::uint64_t until = std::min(end, (call.argument(0) + call.argument(1) + page - 1) / page * page);
    const std::size_t path = line.find('/');
    if (path == std::string::npos || dash[sizeof " rw-" - 1] != 's' || from >= until) continue;
    all.push_back({line.substr(path),
                   {static_cast<off_t>(offset + from - begin), static_cast<off_t>(offset + until - begin)}});
  }
  return all;
}

}  // namespace hearsay::host
