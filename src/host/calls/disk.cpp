// Calls that change or sync files. Only nodes that may lose power, or stop at such a call have them
// trapped.

#include "host/calls/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "host/disk.hpp"

namespace hearsay::host {
namespace {

std::string path_of_descriptor(pid_t process, int number) {
  return fmt::format("/proc/{}/fd/{}", process, number);
}

Answer on_fsync(Call& call) {
  if (!is_open(call.process.id(), call.integer(0))) return Answer::give(-EBADF);
  if (Disk* disk = call.machine.disk) disk->sync(path_of_descriptor(call.process.id(), call.integer(0)));
  return Answer::give(0);
}

Answer on_sync(Call& call) {
  if (Disk* disk = call.machine.disk) disk->sync_all();
  return Answer::give(0);
}

Answer on_msync(Call& call) {
  Disk* const disk = call.machine.disk;
  if (disk == nullptr || (call.integer(2) & MS_SYNC) == 0) return Answer::go_on();
  std::ifstream maps(fmt::format("/proc/{}/maps", call.process.id()));
  for (std::string line; std::getline(maps, line);) {
    char* dash = nullptr;
    const std::uint64_t begin = std::strtoull(line.c_str(), &dash, 16);
    const std::uint64_t end = std::strtoull(dash + 1, nullptr, 16);
    if (const std::size_t path = line.find('/');
        path != std::string::npos && begin < call.argument(0) + call.argument(1) && end > call.argument(0))
      disk->sync(line.substr(path));
  }
  return Answer::give(0);
}

Answer on_pwritev2(Call& call) {
  if (Disk* disk = call.machine.disk; disk != nullptr && (call.integer(5) & (RWF_DSYNC | RWF_SYNC)) != 0)
    disk->sync_always(path_of_descriptor(call.process.id(), call.integer(0)));
  return Answer::go_on();
}

Answer on_io_setup(Call& call) {
  if (Disk* disk = call.machine.disk)
    disk->keep_all("it uses asynchronous I/O, whose syncs Hearsay cannot see");
  return Answer::go_on();
}

TrappedCall about_files(
    int number, std::string_view name, TrappedCall::OnFiles files,
    Answer (*handle)(Call&) = [](Call&) { return Answer::go_on(); }) {
  return {.number = number, .name = name, .handle = handle, .files = files};
}

}  // namespace

void note_synced_files(Machine& machine) {
  const pid_t process = std::exchange(machine.opens_synced, 0);
  if (process == 0 || machine.disk == nullptr) return;
  std::error_code error;
  for (const auto& open : std::filesystem::directory_iterator(fmt::format("/proc/{}/fd", process), error))
    if ((file_info(process, std::stoi(open.path().filename()), "flags:", 8) & O_DSYNC) != 0)
      machine.disk->sync_always(open.path());
}

bool is_stop_before(const Call& call, const TrappedCall& row) {
  using OnFiles = TrappedCall::OnFiles;
  if (row.files == OnFiles::changes || row.files == OnFiles::syncs) return call.machine.stops_before(true);
  if (call.number() == SYS_open || call.number() == SYS_openat)
    return (call.integer(call.number() == SYS_open ? 1 : 2) & (O_CREAT | O_TRUNC)) != 0 &&
           call.machine.stops_before(true);
  const std::shared_ptr<File> file = row.is_write ? call.file(call.integer(0)) : nullptr;
  return file && (file->kind == File::Kind::plain || file->kind == File::Kind::network) &&
         call.machine.stops_before(file->kind == File::Kind::plain);
}

Family disk_calls() {
  using OnFiles = TrappedCall::OnFiles;
  return {about_files(HEARSAY_CALL(fsync), OnFiles::syncs, on_fsync),
          about_files(HEARSAY_CALL(fdatasync), OnFiles::syncs, on_fsync),
          about_files(HEARSAY_CALL(sync), OnFiles::syncs, on_sync),
          about_files(HEARSAY_CALL(syncfs), OnFiles::syncs, on_sync),
          about_files(HEARSAY_CALL(msync), OnFiles::changes, on_msync),
          about_files(HEARSAY_CALL(pwritev2), OnFiles::changes, on_pwritev2),
          about_files(HEARSAY_CALL(pwrite64), OnFiles::changes),
          about_files(HEARSAY_CALL(pwritev), OnFiles::changes),
          about_files(HEARSAY_CALL(truncate), OnFiles::changes),
          about_files(HEARSAY_CALL(ftruncate), OnFiles::changes),
          about_files(HEARSAY_CALL(rename), OnFiles::changes),
          about_files(HEARSAY_CALL(renameat), OnFiles::changes),
          about_files(HEARSAY_CALL(renameat2), OnFiles::changes),
          about_files(HEARSAY_CALL(link), OnFiles::changes),
          about_files(HEARSAY_CALL(linkat), OnFiles::changes),
          about_files(HEARSAY_CALL(unlink), OnFiles::changes),
          about_files(HEARSAY_CALL(unlinkat), OnFiles::changes),
          about_files(HEARSAY_CALL(mkdir), OnFiles::changes),
          about_files(HEARSAY_CALL(mkdirat), OnFiles::changes),
          about_files(HEARSAY_CALL(rmdir), OnFiles::changes),
          about_files(HEARSAY_CALL(io_setup), OnFiles::looks, on_io_setup)};
}

}  // namespace hearsay::host
