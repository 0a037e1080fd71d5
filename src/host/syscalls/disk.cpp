// Calls that change or sync files. Only nodes that may lose power, or stop at such a call have them
// trapped.

#include "host/syscalls/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/disk.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/network/network.hpp"

namespace hearsay::host {
namespace {

SyscallResult on_fsync(Syscall& call) {
  if (!is_open(call.process.id(), call.integer(0))) return SyscallResult::give(-EBADF);
  if (Disk* disk = call.machine.disk) disk->sync(path_of_file(call.process.id(), call.integer(0)));
  return SyscallResult::give(0);
}

SyscallResult on_sync(Syscall& call) {
  const std::string file = path_of_file(call.process.id(), call.integer(0));
  if (Disk* disk = call.machine.disk; disk != nullptr && (call.number() == SYS_sync || disk->is_with(file)))
    disk->sync_all();
  return SyscallResult::give(0);
}

SyscallResult on_msync(Syscall& call) {
  Disk* const disk = call.machine.disk;
  if (disk == nullptr || (call.integer(2) & MS_SYNC) == 0) return SyscallResult::go_on();
  const auto page = static_cast<std::uint64_t>(getpagesize());
  std::ifstream maps(fmt::format("/proc/{}/maps", call.process.id()));
  for (std::string line; std::getline(maps, line);) {
    char* dash = nullptr;
    const std::uint64_t begin = std::strtoull(line.c_str(), &dash, 16);
    const std::uint64_t end = std::strtoull(dash + 1, &dash, 16);
    const std::uint64_t offset = std::strtoull(dash + sizeof " rw-s", nullptr, 16);
    const std::uint64_t until = std::min(end, (call.argument(0) + call.argument(1) + page - 1) / page * page);
    if (const std::size_t path = line.find('/'); path != std::string::npos &&
                                                 dash[sizeof " rw-" - 1] == 's' && begin < until &&
                                                 end > call.argument(0))
      disk->sync(line.substr(path), static_cast<off_t>(offset + until - begin));
  }
  return SyscallResult::give(0);
}

SyscallResult on_resize(Syscall& call) {
  const std::string file =
      call.number() == SYS_truncate ? call.path(0) : path_of_file(call.process.id(), call.integer(0));
  if (call.machine.network != nullptr && call.number() != SYS_fallocate && call.argument(1) == 0)
    call.machine.network->remarks.spared.erase(identity_of_file(file));
  Disk* const disk = call.machine.disk;
  if (disk == nullptr) return SyscallResult::go_on();
  if (call.number() != SYS_fallocate)
    disk->resize(file, static_cast<off_t>(call.argument(1)));
  else if ((call.integer(1) & FALLOC_FL_KEEP_SIZE) == 0)
    disk->resize(file, static_cast<off_t>(call.argument(2) + call.argument(3)));
  return SyscallResult::go_on();
}

/// The descriptor to which a call writes; -1: none.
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

/// Where a write ends at most. Nothing: it moves the position of its descriptor there.
std::optional<off_t> end_of_write(const Syscall& call, bool appends) {
  const int number = call.number();
  if (number == SYS_copy_file_range || number == SYS_splice)
    return call.argument(3) == 0 ? std::nullopt
                                 : std::optional(call.get<off_t>(3) + std::max(call.integer(4), 0));
  const auto offset = static_cast<off_t>(call.argument(3));
  if (number == SYS_write || number == SYS_writev || number == SYS_sendfile || offset < 0) return {};
  if (appends || (number == SYS_pwritev2 && (call.integer(5) & RWF_APPEND) != 0))
    return std::numeric_limits<off_t>::max();
  std::uint64_t end = call.argument(3) + (number == SYS_pwrite64 ? call.argument(2) : 0);
  if (number != SYS_pwrite64)
    for (const Buffer& buffer : buffers_of(call)) end += buffer.size;
  return static_cast<off_t>(end);
}

/// A file that gets a new name is written there.
SyscallResult on_new_name(Syscall& call) {
  const bool has_folders = call.number() != SYS_rename && call.number() != SYS_link;
  const OpenRequest target = {has_folders ? call.integer(2) : AT_FDCWD, call.argument(has_folders ? 3 : 1),
                              O_WRONLY};
  if (call.machine.network == nullptr) return SyscallResult::go_on();
  return mind_opening(call, call.process.text_at(target.path), target).value_or(SyscallResult::go_on());
}

SyscallResult on_io_setup(Syscall& call) {
  if (Disk* disk = call.machine.disk)
    disk->keep_all("it uses asynchronous I/O, whose syncs Hearsay cannot see");
  return SyscallResult::go_on();
}

}  // namespace

void note_synced_write(Machine& machine) {
  const std::optional<SyncedWrite> write = std::exchange(machine.synced_write, {});
  if (!write) return;
  machine.disk->sync(path_of_file(write->process, write->descriptor),
                     write->end ? *write->end : file_info(write->process, write->descriptor, "pos:", 10));
}

void mind_synced_write(const Syscall& call) {
  const int descriptor = call.machine.disk == nullptr ? -1 : written_descriptor(call);
  const std::shared_ptr<File> file = descriptor < 0 ? nullptr : call.file(descriptor);
  if (!file || file->kind != File::Kind::plain) return;
  const auto flags = [&] { return file_info(call.process.id(), descriptor, "flags:", 8); };
  if (!file->is_synced) file->is_synced = (flags() & O_DSYNC) != 0;
  if (*file->is_synced || (call.number() == SYS_pwritev2 && (call.integer(5) & (RWF_DSYNC | RWF_SYNC)) != 0))
    call.machine.synced_write = {call.process.id(), descriptor,
                                 end_of_write(call, (flags() & O_APPEND) != 0)};
}

bool is_stop_before(const Syscall& call, const TrappedCall& row) {
  if (row.files >= OnFiles::changes) return call.machine.stops_before(true);
  if (const std::optional<OpenRequest> opening = opening_of(call))
    return (opening->flags & (O_CREAT | O_TRUNC)) != 0 && call.machine.stops_before(true);
  const std::shared_ptr<File> file = row.is_write ? call.file(call.integer(0)) : nullptr;
  return file && (file->kind == File::Kind::plain || file->kind == File::Kind::network) &&
         call.machine.stops_before(file->kind == File::Kind::plain);
}

SyscallFamily disk_calls() {
  return {about_files(HEARSAY_CALL(fsync), OnFiles::syncs, on_fsync),
          about_files(HEARSAY_CALL(fdatasync), OnFiles::syncs, on_fsync),
          about_files(HEARSAY_CALL(sync), OnFiles::syncs, on_sync),
          about_files(HEARSAY_CALL(syncfs), OnFiles::syncs, on_sync),
          about_files(HEARSAY_CALL(msync), OnFiles::changes, on_msync),
          about_files(HEARSAY_CALL(pwritev2), OnFiles::changes),
          about_files(HEARSAY_CALL(copy_file_range), OnFiles::changes),
          about_files(HEARSAY_CALL(sendfile), OnFiles::looks),
          about_files(HEARSAY_CALL(splice), OnFiles::looks),
          about_files(HEARSAY_CALL(fallocate), OnFiles::changes, on_resize),
          about_files(HEARSAY_CALL(pwrite64), OnFiles::changes),
          about_files(HEARSAY_CALL(pwritev), OnFiles::changes),
          about_files(HEARSAY_CALL(truncate), OnFiles::changes, on_resize),
          about_files(HEARSAY_CALL(ftruncate), OnFiles::changes, on_resize),
          about_files(HEARSAY_CALL(rename), OnFiles::names, on_new_name),
          about_files(HEARSAY_CALL(renameat), OnFiles::names, on_new_name),
          about_files(HEARSAY_CALL(renameat2), OnFiles::names, on_new_name),
          about_files(HEARSAY_CALL(link), OnFiles::names, on_new_name),
          about_files(HEARSAY_CALL(linkat), OnFiles::names, on_new_name),
          about_files(HEARSAY_CALL(unlink), OnFiles::changes),
          about_files(HEARSAY_CALL(unlinkat), OnFiles::changes),
          about_files(HEARSAY_CALL(mkdir), OnFiles::changes),
          about_files(HEARSAY_CALL(mkdirat), OnFiles::changes),
          about_files(HEARSAY_CALL(rmdir), OnFiles::changes),
          about_files(HEARSAY_CALL(io_setup), OnFiles::looks, on_io_setup)};
}

}  // namespace hearsay::host
