#include "host/syscalls/disk_faults.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <numeric>
#include <utility>
#include <vector>

#include "base/file_status.hpp"
#include "host/disk.hpp"
#include "host/syscalls/file_writes.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {
namespace {

bool is_on_own_disk(const Syscall& call, const std::filesystem::path& seen) {
  const NodeDirectory& directory = call.machine.disk->directory();
  return seen.is_absolute() && directory.place_on_disk(seen) && !directory.is_for_hearsay(seen);
}

struct stat status_of_open_file(const Syscall& call, int descriptor) {
  return status_of_file(path_of_file(call.process.id(), descriptor));
}

/// Returns the paths of the files that a call syncs. For `sync`, that is the node's directory.
std::vector<std::filesystem::path> synced_paths_of(const Syscall& call) {
  std::vector<std::filesystem::path> all;
  if (call.number() == SYS_fsync || call.number() == SYS_fdatasync || call.number() == SYS_syncfs)
    all.push_back(path_of_descriptor(call.machine, call.process, call.integer(0)));
  if (call.number() == SYS_sync) all.push_back(call.machine.disk->directory().path());
  if (call.number() == SYS_msync && (call.integer(2) & MS_SYNC) != 0)
    for (const MappedRange& range : mapped_ranges_of(call)) all.push_back(range.seen);
  return all;
}

/// Returns the offset after the last byte that a write or a `fallocate` fills, or 0 if it fills none.
std::uint64_t end_of_filled_range(const Syscall& call, int descriptor) {
  if (call.number() == SYS_fallocate)
    return (call.integer(1) & ~FALLOC_FL_KEEP_SIZE) == 0 ? call.argument(2) + call.argument(3) : 0;
  const FileWrite write = write_in(call, descriptor);
  return write.size == 0 ? 0
                         : static_cast<std::uint64_t>(offset_of(call, write)) +
                               std::min<std::uint64_t>(write.size, INT32_MAX);
}

/// Describes the call, if it is a write or a sync on the node's disk.
std::optional<DiskFaults::Call> disk_call_of(const Syscall& call) {
  for (const std::filesystem::path& seen : synced_paths_of(call))
    if (is_on_own_disk(call, seen)) return DiskFaults::Call{.path = seen, .syncs = true};

  const bool allocates = call.number() == SYS_fallocate;
  const int descriptor = allocates ? call.integer(0) : written_descriptor(call);
  if (descriptor <= STDERR_FILENO) return {};
  if (const auto file = call.process.files.known(descriptor); file && !file->is<PlainFile>()) return {};
  const struct stat status = status_of_open_file(call, descriptor);
  const std::filesystem::path seen = path_of_descriptor(call.machine, call.process, descriptor);
  if (!S_ISREG(status.st_mode) || !is_on_own_disk(call, seen)) return {};
  const std::uint64_t end = end_of_filled_range(call, descriptor);
  if (end == 0) return {};
  return DiskFaults::Call{.path = seen,
                          .writes = true,
                          .syncs = !allocates && is_synchronous(call, write_in(call, descriptor)),
                          .needs_space = std::cmp_greater(end, status.st_size)};
}

/// Lets the kernel write only the part that fits on a full disk: the bytes that overwrite existing ones, and
/// once half of the others. Returns false if no byte fits.
///
/// A trapped call cannot get other arguments. So the process gets a limit on the size of its files until its
/// next trapped call. No other thread runs meanwhile.
bool shorten_write(Syscall& call) {
  const int descriptor = written_descriptor(call);
  if (descriptor < 0) return false;
  const auto from = static_cast<std::uint64_t>(offset_of(call, write_in(call, descriptor)));
  const std::uint64_t to = end_of_filled_range(call, descriptor);
  auto fits_until = static_cast<std::uint64_t>(status_of_open_file(call, descriptor).st_size);
  // A direct write would fail with EINVAL if it were cut within a block.
  if (call.machine.disk_faults->take_last_space() && (open_flags_of(call, descriptor) & O_DIRECT) == 0)
    fits_until = std::midpoint(std::max(fits_until, from), to);
  if (fits_until <= from || fits_until >= to) return false;

  rlimit usual = {};
  if (prlimit(call.process.id(), RLIMIT_FSIZE, nullptr, &usual) != 0) return false;
  const rlimit lower = {std::min<rlim_t>(fits_until, usual.rlim_cur), usual.rlim_max};
  if (prlimit(call.process.id(), RLIMIT_FSIZE, &lower, nullptr) != 0) return false;
  call.machine.short_write = {call.process.id(), usual};
  return true;
}

template <int Error>
SyscallResult give_error(Syscall&) {
  return SyscallResult::give(-Error);
}

}  // namespace

Nanos plan_disk_faults(const Syscall& call) {
  call.thread.disk_error = 0;
  const std::optional<DiskFaults::Call> disk_call =
      has_disk_faults(call.machine) ? disk_call_of(call) : std::nullopt;
  if (!disk_call) return 0;
  const auto [delay, error] = call.machine.disk_faults->decide(*disk_call);
  if (error != DiskFault::Error::none)
    call.thread.disk_error = error == DiskFault::Error::full ? ENOSPC : EIO;
  return delay * 1000;
}

std::optional<SyscallResult> apply_disk_error(Syscall& call) {
  const int error = std::exchange(call.thread.disk_error, 0);
  if (error == 0 || (error == ENOSPC && shorten_write(call))) return {};
  if (call.number() == SYS_sync) return SyscallResult::give(0);  // It has no way to report an error.
  if (PageCache* const cache = call.machine.disk->cache();
      cache != nullptr && (call.number() == SYS_fsync || call.number() == SYS_fdatasync))
    cache->fail_sync(place_at(call, call.integer(0)));

  // A program may retry in a loop without a pause. Virtual time must then advance, so that the fault can end.
  const auto fail = error == ENOSPC ? give_error<ENOSPC> : give_error<EIO>;
  const std::optional<Nanos> until = call.polled(kYieldTime);
  if (!until) return fail(call);
  return SyscallResult::wait({.until = *until,
                              .on_timeout = fail,
                              .on_signal = [](Syscall&) -> std::optional<SyscallResult> { return {}; }});
}

void end_short_write(Machine& machine) {
  if (const auto limited = std::exchange(machine.short_write, {}))
    prlimit(limited->process, RLIMIT_FSIZE, &limited->usual_limit, nullptr);
}

SyscallResult on_statfs(Syscall& call) {
  if (!has_disk_faults(call.machine) || !call.machine.disk_faults->is_full()) return SyscallResult::go_on();
  const std::optional<std::filesystem::path> seen = seen_path(
      call, call.number() == SYS_statfs ? named_path(call, -1, 0, true) : NamedPath{call.integer(0)});
  struct statfs status = {};
  if (!seen || !is_on_own_disk(call, *seen) ||
      statfs((root_of(call.process.id()) + seen->native()).c_str(), &status) != 0)
    return SyscallResult::go_on();
  status.f_bfree = status.f_bavail = 0;
  call.put(1, status);
  return SyscallResult::give(0);
}

}  // namespace hearsay::host
