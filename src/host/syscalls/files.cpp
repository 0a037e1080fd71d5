// Handlers for the calls that open, duplicate and close descriptors. They keep `Process::files` up to date.

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/close_range.h>
#include <linux/openat2.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include "host/disk.hpp"
#include "host/go_runtime.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/rewrites.hpp"
#include "host/syscalls/table.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

// ---- Opening files by path.

/// Completes an `open` with an in-memory file that contains `text`.
SyscallResult open_text(Syscall& call, const std::string& text, int flags) {
  Descriptor file(memfd_create("text", MFD_CLOEXEC));
  if (file && pwrite(file.number(), text.data(), text.size(), 0) < 0) return SyscallResult::give(-errno);
  return give_file(call, PlainFile{}, std::move(file), flags);
}

/// Returns /proc/cpuinfo without the flags that advertise a reliable TSC, so that programs do not use it as a
/// clock. The TSC shows real time, and cannot be trapped, since Go reads it constantly. The CPU frequency is
/// replaced by a constant, since it differs between runs.
const std::string& text_of_processors() {
  static const std::string text = [] {
    std::ifstream real("/proc/cpuinfo");
    std::string all;
    for (std::string line; std::getline(real, line); all += line + '\n') {
      for (const std::string_view flag :
           {" constant_tsc", " nonstop_tsc", " tsc_reliable", " tsc_known_freq"})
        if (const std::size_t at = line.find(flag); at != std::string::npos) line.erase(at, flag.size());
      if (line.starts_with("cpu MHz")) line = "cpu MHz\t\t: 2000.000";
    }
    return all;
  }();
  return text;
}

/// Formats `bits` as a version 4 UUID, followed by a newline.
std::string text_of_uuid(const RandomBlock& bits) {
  return fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:04x}{:08x}\n", bits[0], bits[1] >> 16, bits[1] & 0xfff,
                     0x8000 | bits[2] >> 18, bits[2] & 0xffff, bits[3]);
}

/// Call this before an `open` of `path`. It preserves what earlier processes wrote to the file in which the
/// node's programs report their assertions to Hearsay. Most assertion SDKs truncate that file when their
/// program starts. So before such an `open`, the file is renamed with a numeric suffix, and a process that
/// has it open keeps writing to it.
void keep_assertions(Machine& machine, const std::string& path, int flags) {
  const bool empties = (flags & O_TRUNC) != 0 || (flags & (O_ACCMODE | O_APPEND)) == O_RDWR;
  if (!path.starts_with(machine.directory) || path != assertions_of(machine.directory)) return;
  machine.has_opened_assertions = true;
  if (empties && (flags & O_CREAT) != 0 &&
      rename(path.c_str(), fmt::format("{}.{}", path, machine.moved_assertions + 1).c_str()) == 0)
    ++machine.moved_assertions;
}

/// Opens /proc/ID/… on behalf of a program. Below /proc/ID/root or /proc/ID/cwd, symbolic links are resolved
/// within the root of that process. In Hearsay's root, they would lead to real files instead of those that
/// are mounted for the node.
Descriptor open_in_proc(const std::string& path, int flags) {
  const std::string process = path.substr(0, path.find('/', sizeof "/proc"));
  for (const std::string& top : {process + "/root", process + "/cwd"}) {
    if (!path.starts_with(top + '/')) continue;
    std::error_code error;
    const std::string seen = std::filesystem::read_symlink(top, error).string() + path.substr(top.size());
    if (error) return {};
    const Descriptor root(open((process + "/root").c_str(), O_PATH | O_CLOEXEC));
    const open_how how = {static_cast<std::uint32_t>(flags | O_CLOEXEC), 0, RESOLVE_IN_ROOT};
    return Descriptor(syscall(SYS_openat2, root.number(), seen.c_str(), &how, sizeof how));
  }
  return Descriptor(open(path.c_str(), flags | O_CLOEXEC, 0));
}

/// Whether the call creates the report file of a sanitizer or a race detector. Its name is the `log_path`
/// option, followed by the process id.
bool is_file_of_reports(const Syscall& call, const std::string& path, int flags) {
  if ((flags & O_CREAT) == 0 || !path.contains(fmt::format(".{}", call.process.shown_id))) return false;
  std::ifstream variables(fmt::format("/proc/{}/environ", call.process.id()));
  for (std::string variable; std::getline(variables, variable, '\0');)
    for (std::string_view rest = variable; rest.contains("log_path=");) {
      rest.remove_prefix(rest.find("log_path=") + sizeof "log_path");
      if (rest.starts_with('"') || rest.starts_with('\'')) rest.remove_prefix(1);
      if (path.starts_with(std::string(rest.substr(0, rest.find_first_of(" :,\"'"))) + '.')) return true;
    }
  return false;
}

bool opens_file_of_log(const Syscall& call, const std::string& path) {
  std::error_code error;
  return call.machine.network == nullptr && path == "/dev/stderr" &&
         std::filesystem::is_regular_file(path_of_file(call.process.id(), STDERR_FILENO), error);
}

/// Completes an `open` with another descriptor for the process's standard error. If that is the log file, it
/// is opened for appending, so that its lines are preserved.
SyscallResult open_standard_error(Syscall& call, int flags) {
  const std::shared_ptr<File> known = call.file(STDERR_FILENO);
  return known && !known->is<PlainFile>() && !known->is_reopened
             ? SyscallResult::give(call.add_file(known, flags))
             : give_file(call, PlainFile{},
                         open_in_proc(path_of_file(call.process.id(), STDERR_FILENO),
                                      (flags & ~O_TRUNC) | O_APPEND),
                         flags);
}

/// Opens the real .gcda file, bypassing the node's overlay. gcov adds its counters to that file, next to the
/// program's object files.
SyscallResult open_counters(Syscall& call, const std::filesystem::path& path, int flags) {
  if (std::error_code reported_by_open; (flags & O_CREAT) != 0)
    std::filesystem::create_directories(path.parent_path(), reported_by_open);
  return give_file(call, PlainFile{}, Descriptor(open(path.c_str(), flags | O_CLOEXEC, DEFFILEMODE)), flags);
}

SyscallResult open_on_disk(Syscall& call, const NamedPath& path, int flags) {
  Machine& machine = call.machine;
  if (machine.disk == nullptr) return SyscallResult::go_on();
  if (watches_build()) note_opening(machine.disk->directory(), absolute_path(call, path), flags);
  if ((flags & O_PATH) != 0 || (flags & O_TMPFILE) == O_TMPFILE) return SyscallResult::go_on();
  if (machine.keeps_counters && path.text.ends_with(".gcda"))
    return open_counters(call, absolute_path(call, path), flags);
  const std::string name = path.text.substr(path.text.rfind('/') + 1);
  if ((flags & O_DSYNC) != 0) machine.disk->uses.synced_names.insert(name);
  if ((flags & O_ACCMODE) != O_WRONLY && !machine.disk->uses.changed_shared.empty())
    machine.disk->uses.read_names.insert(name);
  const bool writes = (flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY;
  if (!writes && (flags & O_CREAT) == 0) return SyscallResult::go_on();
  const Change change = (flags & O_CREAT) == 0            ? Change::writes
                        : writes && (flags & O_EXCL) == 0 ? Change::opens
                                                          : Change::creates;
  return before_change(call, path, change, (flags & O_TRUNC) != 0 ? std::optional<off_t>(0) : std::nullopt)
      .value_or(SyscallResult::go_on());
}

SyscallResult on_open(Syscall& call) {
  const OpenRequest opening = opening_of(call).value();
  const std::string path = call.process.text_at(opening.path);
  const int flags = opening.flags;
  if (std::ranges::contains(call.machine.absent, path)) return SyscallResult::give(-ENOENT);
  call.machine.creates_files |= (flags & O_CREAT) != 0;
  keep_assertions(call.machine, path, flags);
  if (is_file_of_reports(call, path, flags) || opens_file_of_log(call, path))
    return open_standard_error(call, flags);
  if (!call.machine.is_virtual) return SyscallResult::go_on();
  if (path == "/proc/uptime") {
    const Nanos centiseconds = call.now() / (10 * kNanosInMillisecond);
    return open_text(call, fmt::format("{}.{:02} 0.00\n", centiseconds / 100, centiseconds % 100), flags);
  }
  if (path == "/proc/sys/kernel/random/uuid")
    return open_text(call, text_of_uuid(call.process.draw()), flags);
  if (path == "/proc/sys/kernel/random/boot_id")
    return open_text(call, text_of_uuid(call.machine.boot.id), flags);
  if (!call.machine.container && (path == "/etc/machine-id" || path == "/var/lib/dbus/machine-id"))
    return open_text(call, fmt::format("{:08x}\n", fmt::join(call.machine.boot.machine_id, "")), flags);
  if (path == "/sys/class/dmi/id/product_uuid")
    return open_text(call, text_of_uuid(call.machine.boot.machine_id), flags);
  if (path == "/proc/cpuinfo") return open_text(call, text_of_processors(), flags);
  if (path.ends_with("/clocksource0/current_clocksource")) return open_text(call, "hpet\n", flags);
  if (call.machine.network != nullptr) {
    if (const std::optional<SyscallResult> refusal = intercept_open(call, path, opening)) return *refusal;
    if (const std::optional<std::string> text = text_of_machine(call, path, flags))
      return open_text(call, *text, flags);
  }
  if (path.starts_with(kJavaPerfDataPrefix)) return SyscallResult::give(-EACCES);
  const std::string real = real_path(call.machine, path);
  if (real != path) return give_file(call, PlainFile{}, open_in_proc(real, flags), flags);
  const NamedPath named = {opening.directory, path, (flags & (O_NOFOLLOW | O_EXCL)) == 0};
  if ((flags & O_ACCMODE) == O_RDONLY && is_being_rewritten(call, named))
    return SyscallResult::wait({.until = call.after(kNanosInMillisecond), .on_timeout = on_open});
  return open_on_disk(call, named, flags);
}

// ---- Files that Hearsay creates for the process. O_CLOEXEC has the same value in the flags of all these
// calls.

SyscallResult on_pipe(Syscall& call) {
  const int flags = call.number() == SYS_pipe2 ? call.integer(1) : 0;
  std::array<int, 2> ends = {};
  if (pipe2(ends.data(), flags | O_CLOEXEC) != 0) return SyscallResult::give(-errno);
  return give_pair<PollableFile>(call, ends, flags, 0);
}

SyscallResult on_epoll_create(Syscall& call) {
  const int flags = call.number() == SYS_epoll_create1 ? call.integer(0) : 0;
  const auto file = std::make_shared<File>(File{EpollFile{}, Descriptor(epoll_create1(flags | O_CLOEXEC))});
  if (std::exchange(call.process.has_reserved_epoll_descriptor, false) &&
      call.add_file(file, flags, kEpollOfGo) >= 0)
    return SyscallResult::give(kEpollOfGo);
  return SyscallResult::give(call.add_file(file, flags));
}

SyscallResult on_eventfd(Syscall& call) {
  const int flags = call.number() == SYS_eventfd2 ? call.integer(1) : 0;
  const auto count = static_cast<unsigned>(call.argument(0));
  return give_file(call, PollableFile{}, Descriptor(eventfd(count, flags | O_CLOEXEC)), flags);
}

SyscallResult on_inotify_init(Syscall& call) {
  const int flags = call.number() == SYS_inotify_init1 ? call.integer(0) : 0;
  return give_file(call, PollableFile{}, Descriptor(inotify_init1(flags | O_CLOEXEC)), flags);
}

SyscallResult on_pidfd_open(Syscall& call) {
  const pid_t process = real_id(call.machine, call.integer(0));
  return give_file(call, PollableFile{}, Descriptor(syscall(SYS_pidfd_open, process, call.integer(1))),
                   O_CLOEXEC);
}

/// Refuses io_uring. Programs have a fallback, since older kernels and containers refuse it, too.
SyscallResult on_io_uring_setup(Syscall& call) {
  call.machine.refused_io_uring = call.machine.calls;
  return SyscallResult::give(-ENOSYS);
}

// ---- Duplicating and closing descriptors.

/// Handles `dup`, and `fcntl` with F_DUPFD. Hearsay installs the duplicate itself, since it would not
/// otherwise learn its number.
SyscallResult on_dup(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->ours || file->is_reopened) return SyscallResult::go_on();
  if (call.number() == SYS_dup) return SyscallResult::give(call.add_file(file, 0));
  int number = call.integer(2);
  if (number < 0) return SyscallResult::give(-EINVAL);
  while (call.process.files.known(number) || is_open(call.process.id(), number)) ++number;
  return SyscallResult::give(call.add_file(file, call.integer(1) == F_DUPFD_CLOEXEC ? O_CLOEXEC : 0, number));
}

SyscallResult on_control(Syscall& call) {
  return call.integer(1) == F_SETLKW || call.integer(1) == F_OFD_SETLKW ? on_lock(call) : on_dup(call);
}

SyscallResult on_dup2(Syscall& call) {
  Files& files = call.process.files;
  const std::shared_ptr<File> file = files.known(call.integer(0));
  if (file || is_open(call.process.id(), call.integer(0))) files.set(call.integer(1), file);
  return SyscallResult::go_on();
}

SyscallResult on_close(Syscall& call) {
  call.process.files.set(call.integer(0), nullptr);
  return SyscallResult::go_on();
}

SyscallResult on_close_range(Syscall& call) {
  if ((call.argument(2) & CLOSE_RANGE_CLOEXEC) == 0)
    call.process.files.erase(static_cast<std::uint32_t>(call.argument(0)),
                             static_cast<std::uint32_t>(call.argument(1)));
  return SyscallResult::go_on();
}

}  // namespace

std::optional<OpenRequest> opening_of(const Syscall& call) {
  switch (call.number()) {
    case SYS_open:
      return OpenRequest{AT_FDCWD, call.argument(0), call.integer(1)};
    case SYS_creat:
      return OpenRequest{AT_FDCWD, call.argument(0), O_CREAT | O_WRONLY | O_TRUNC};
    case SYS_openat:
      return OpenRequest{call.integer(0), call.argument(1), call.integer(2)};
    case SYS_openat2:
      return OpenRequest{call.integer(0), call.argument(1), static_cast<int>(call.get<std::uint64_t>(2))};
    default:
      return {};
  }
}

SyscallResult give_file(Syscall& call, File::Kind kind, Descriptor ours, int flags) {
  if (!ours) return SyscallResult::give(-errno);
  return SyscallResult::give(
      call.add_file(std::make_shared<File>(File{std::move(kind), std::move(ours)}), flags));
}

SyscallFamily file_calls() {
  return {{HEARSAY_CALL(open), on_open},
          {HEARSAY_CALL(creat), on_open},
          {HEARSAY_CALL(openat), on_open},
          {HEARSAY_CALL(openat2), on_open},
          {HEARSAY_CALL(pipe), on_pipe},
          {HEARSAY_CALL(pipe2), on_pipe},
          {HEARSAY_CALL(epoll_create), on_epoll_create},
          {HEARSAY_CALL(epoll_create1), on_epoll_create},
          {HEARSAY_CALL(eventfd), on_eventfd},
          {HEARSAY_CALL(eventfd2), on_eventfd},
          {HEARSAY_CALL(inotify_init), on_inotify_init},
          {HEARSAY_CALL(inotify_init1), on_inotify_init},
          {HEARSAY_CALL(pidfd_open), on_pidfd_open},
          {HEARSAY_CALL(io_uring_setup), on_io_uring_setup},
          {HEARSAY_CALL(dup), on_dup},
          {HEARSAY_CALL(fcntl), on_control, {1, {F_DUPFD, F_DUPFD_CLOEXEC, F_SETLKW, F_OFD_SETLKW}}},
          {HEARSAY_CALL(dup2), on_dup2},
          {HEARSAY_CALL(dup3), on_dup2},
          {HEARSAY_CALL(close), on_close},
          {HEARSAY_CALL(close_range), on_close_range}};
}

void reserve_epoll_descriptor(const Syscall& call) {
  Process& process = call.process;
  process.has_reserved_epoll_descriptor =
      process.is_go && call.machine.network != nullptr && !is_open(process.id(), kEpollOfGo) &&
      call.add_file(std::make_shared<File>(File{.kind = PlainFile{},
                                                .ours = Descriptor(open("/dev/null", O_RDONLY | O_CLOEXEC))}),
                    O_CLOEXEC, kEpollOfGo) >= 0;
}

}  // namespace hearsay::host
