// Handlers for the calls that write to open files, or sync them.

#include "host/syscalls/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/file_status.hpp"
#include "host/disk.hpp"
#include "host/syscalls/disk_faults.hpp"
#include "host/syscalls/disk_limits.hpp"
#include "host/syscalls/file_writes.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/rewrites.hpp"

namespace hearsay::host {
namespace {

PageCache* cache_of(const Syscall& call) {
  return call.machine.disk == nullptr ? nullptr : call.machine.disk->cache();
}

// ---- Writes.

/// Updates the virtual timestamps of the regular file with this descriptor. Returns false if it is not a
/// regular file, or if the node has no disk.
bool stamp_written(const Syscall& call, int descriptor) {
  if (call.machine.disk == nullptr) return false;
  std::shared_ptr<File> file = call.process.files.known(descriptor);
  if (!file && S_ISREG(status_of_file(path_of_file(call.process.id(), descriptor)).st_mode))
    file = call.file(descriptor);
  auto* const plain = file_as<PlainFile>(file);
  if (plain == nullptr) return false;
  if (!plain->times) {
    const std::filesystem::path place = place_at(call, descriptor);
    plain->times =
        S_ISREG(status_of_file(place).st_mode) ? call.machine.disk->times().of(place, true) : nullptr;
  }
  if (*plain->times != nullptr) (*plain->times)->modified = (*plain->times)->changed = call.machine.date();
  return *plain->times != nullptr;
}

/// Reports the byte range of `write` to the page cache. The size is capped, since Linux writes at most 2 GiB
/// in one call.
void notify_page_cache(const Syscall& call, PageCache& cache, const FileWrite& write) {
  const std::filesystem::path place = place_at(call, write.descriptor);
  const off_t from = offset_of(call, write);
  const auto size = static_cast<off_t>(std::min<std::uint64_t>(write.size, INT32_MAX));
  if (from < 0 || from > ByteRange().to - size) return;
  cache.before_write(place, {from, from + size});
  if (is_synchronous(call, write)) call.machine.syncs.push_back({place, from, from + size});
}

/// Handles `ftruncate` and `fallocate`. Besides resizing the file, `fallocate` may zero a range, or shift all
/// bytes after an offset.
SyscallResult on_resize(Syscall& call) {
  if (!stamp_written(call, call.integer(0))) return SyscallResult::go_on();
  if (call.number() == SYS_ftruncate && call.argument(1) == 0)
    note_rewrite_in_place(call, absolute_path(call, {call.integer(0)}));
  if (call.number() == SYS_fallocate && (call.integer(1) & ~FALLOC_FL_KEEP_SIZE) == 0) {
    const auto allocated = static_cast<std::uint64_t>(
        status_of_file(path_of_file(call.process.id(), call.integer(0))).st_blocks * S_BLKSIZE);
    check_space_to_write(call, call.integer(0), call.argument(3) - std::min(call.argument(3), allocated));
  }
  PageCache* const cache = cache_of(call);
  if (cache == nullptr) return SyscallResult::go_on();
  const std::filesystem::path place = place_at(call, call.integer(0));
  const bool truncates = call.number() == SYS_ftruncate;
  const auto from = static_cast<off_t>(call.argument(truncates ? 1 : 2));
  const auto to = static_cast<off_t>(call.argument(2) + call.argument(3));
  const int mode = truncates ? 0 : call.integer(1);
  if (truncates || (mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0)
    cache->before_write(place, {from});
  else if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0)
    cache->before_write(place, {from, to});
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0) cache->resize(place, truncates ? from : to);
  return SyscallResult::go_on();
}

/// Handles `mmap`, which is intercepted only with MAP_SHARED. The model of the page cache treats any mapping
/// of a descriptor that is open for writing as a write, since `mprotect` may make the mapping writable later.
SyscallResult on_mmap(Syscall& call) {
  const int descriptor = call.integer(4);
  if ((call.integer(3) & MAP_ANONYMOUS) != 0) return SyscallResult::go_on();
  check_mapping_is_supported(call, descriptor);
  if ((call.integer(2) & PROT_WRITE) != 0) stamp_written(call, descriptor);
  if (PageCache* const cache = cache_of(call);
      cache != nullptr && (open_flags_of(call, descriptor) & O_ACCMODE) == O_RDWR)
    cache->before_mapping(place_at(call, descriptor));
  return SyscallResult::go_on();
}

// ---- Syncs.

SyscallResult on_fsync(Syscall& call) {
  if (!is_open(call.process.id(), call.integer(0))) return SyscallResult::give(-EBADF);
  if (Disk* const disk = call.machine.disk) {
    const std::filesystem::path place = place_at(call, call.integer(0));
    disk->uses.synced_names.insert(place.filename());
    if (disk->cache() != nullptr) disk->cache()->sync(place);
  }
  return SyscallResult::give(0);
}

SyscallResult on_sync(Syscall& call) {
  if (PageCache* const cache = cache_of(call);
      cache != nullptr && (call.number() == SYS_sync || call.machine.disk->directory().place_on_disk(
                                                            absolute_path(call, {call.integer(0)}))))
    cache->sync_all();
  return SyscallResult::give(0);
}

SyscallResult on_msync(Syscall& call) {
  if (call.machine.disk == nullptr || (call.integer(2) & MS_SYNC) == 0) return SyscallResult::go_on();
  for (const auto& [seen, bytes] : mapped_ranges_of(call)) {
    const std::filesystem::path place = place_of(call.machine, call.process.id(), seen);
    call.machine.disk->uses.synced_names.insert(place.filename());
    if (FileTimes::Times* const times = call.machine.disk->times().of(place, true))
      times->modified = times->changed = call.machine.date();
    if (PageCache* const cache = cache_of(call)) cache->sync(place, bytes);
  }
  return SyscallResult::give(0);
}

/// Handles asynchronous writes and syncs. A sync is deferred until the next trapped call, so that it covers
/// the writes submitted before it.
SyscallResult on_io_submit(Syscall& call) {
  constexpr std::uint64_t kMaxRequests = 65'536;
  PageCache* const cache = cache_of(call);
  for (std::uint64_t i = 0; i < std::min(call.argument(1), kMaxRequests); ++i) {
    const auto request =
        call.process.at<iocb>(call.process.at<std::uint64_t>(call.argument(2) + i * sizeof i));
    const auto descriptor = static_cast<int>(request.aio_fildes);
    const int operation = request.aio_lio_opcode;
    if (cache != nullptr && (operation == IOCB_CMD_FSYNC || operation == IOCB_CMD_FDSYNC))
      call.machine.syncs.push_back({place_at(call, descriptor), 0, ByteRange().to});
    if ((operation == IOCB_CMD_PWRITE || operation == IOCB_CMD_PWRITEV) && stamp_written(call, descriptor) &&
        cache != nullptr)
      notify_page_cache(call, *cache,
                        {descriptor, request.aio_offset,
                         operation == IOCB_CMD_PWRITE
                             ? request.aio_nbytes
                             : total_size_of(buffers_at(call, request.aio_buf, request.aio_nbytes)),
                         request.aio_rw_flags});
  }
  return SyscallResult::go_on();
}

}  // namespace

void note_last_change(Machine& machine) {
  note_changed_paths(machine);
  end_short_write(machine);
  for (const PendingSync& each : std::exchange(machine.syncs, {}))
    machine.disk->cache()->sync(each.place, {each.from, each.to});
}

void track_write(const Syscall& call) {
  const int descriptor = written_descriptor(call);
  if (descriptor < 0 || !stamp_written(call, descriptor)) return;
  const FileWrite write = write_in(call, descriptor);
  const bool copies =  // For these calls, the size argument is only an upper bound.
      call.number() == SYS_sendfile || call.number() == SYS_copy_file_range || call.number() == SYS_splice;
  check_space_to_write(call, descriptor, copies ? 1 : std::min<std::uint64_t>(write.size, INT32_MAX));
  if (PageCache* const cache = cache_of(call)) notify_page_cache(call, *cache, write);
  if (DiskFaults* const faults = call.machine.disk_faults; faults != nullptr && faults->has_abandoned_file())
    faults->note_write(path_of_descriptor(call.machine, call.process, descriptor));
}

bool is_stop_before(const Syscall& call, const TrappedCall& row) {
  if (row.files >= OnFiles::changes) return call.machine.stops_before(true);
  if (const std::optional<OpenRequest> opening = opening_of(call))
    return (opening->flags & (O_CREAT | O_TRUNC)) != 0 && call.machine.stops_before(true);
  const std::shared_ptr<File> file = row.is_write ? call.file(call.integer(0)) : nullptr;
  return file && file->is<PlainFile, VirtualSocket>() && call.machine.stops_before(file->is<PlainFile>());
}

SyscallFamily disk_calls() {
  using enum OnFiles;
  TrappedCall mapping = about_files(HEARSAY_CALL(mmap), immediate, on_mmap);
  mapping.when = {.argument = 3, .bits = MAP_SHARED};
  return {about_files(HEARSAY_CALL(fsync), changes, on_fsync),
          about_files(HEARSAY_CALL(fdatasync), changes, on_fsync),
          about_files(HEARSAY_CALL(sync), changes, on_sync),
          about_files(HEARSAY_CALL(syncfs), changes, on_sync),
          about_files(HEARSAY_CALL(msync), changes, on_msync),
          about_files(HEARSAY_CALL(pwritev2), changes),
          about_files(HEARSAY_CALL(copy_file_range), changes),
          about_files(HEARSAY_CALL(sendfile), inspects),
          about_files(HEARSAY_CALL(splice), inspects),
          about_files(HEARSAY_CALL(fallocate), changes, on_resize),
          about_files(HEARSAY_CALL(pwrite64), changes),
          about_files(HEARSAY_CALL(pwritev), changes),
          about_files(HEARSAY_CALL(ftruncate), changes, on_resize),
          about_files(HEARSAY_CALL(io_submit), immediate, on_io_submit),
          about_files(HEARSAY_CALL(statfs), immediate, on_statfs),
          about_files(HEARSAY_CALL(fstatfs), immediate, on_statfs),
          mapping};
}

}  // namespace hearsay::host
