// Handlers for reads and writes. The node's standard input and output are copied directly to and from its
// memory, bypassing the pipes.

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <string>
#include <vector>

#include "host/syscalls/files.hpp"
#include "host/syscalls/random.hpp"
#include "host/syscalls/table.hpp"
#include "host/syscalls/timers.hpp"

namespace hearsay::host {
namespace {

/// Calls `use` with each buffer of a read or write, until it returns false.
void for_each_buffer(const Syscall& call, auto use) {
  if (call.number() == SYS_read || call.number() == SYS_write)
    return static_cast<void>(use(Buffer{call.argument(1), call.argument(2)}));
  for (const Buffer& buffer : buffers_of(call))
    if (!use(buffer)) return;
}

std::optional<SyscallResult> read_input(Syscall& call) {
  StreamEnd& end = call.machine.standard;
  if (!end.is_pipe_empty()) return SyscallResult::go_on();
  if (end.unsent().empty()) return end.is_closed() ? std::optional(SyscallResult::give(0)) : std::nullopt;
  std::size_t count = 0;
  for_each_buffer(call, [&](const Buffer& buffer) {
    const std::string_view bytes = end.unsent().substr(count, buffer.size);
    if (!call.process.write_before(call.machine.now, buffer.address, bytes)) return false;
    count += bytes.size();
    return true;
  });
  end.sent(count);
  return SyscallResult::give(count == 0 ? -EFAULT : static_cast<std::int64_t>(count));
}

SyscallResult read_random(Syscall& call) {
  std::int64_t count = 0;
  for_each_buffer(call, [&](const Buffer& buffer) {
    const std::uint64_t drawn = draw_into(call.process, buffer.address, buffer.size);
    count += static_cast<std::int64_t>(drawn);
    return drawn == buffer.size;
  });
  return SyscallResult::give(count);
}

std::optional<SyscallResult> read_timer(Syscall& call) {
  const std::shared_ptr<File> file = call.file(call.integer(0));
  const auto* const timer = file_as<TimerFile>(file);
  return timer != nullptr && timer->is_cancelled && take_expirations(*file) ? SyscallResult::give(-ECANCELED)
                                                                            : go_on_if_readable(call);
}

SyscallResult on_read(Syscall& call) {
  const std::shared_ptr<File> file = call.file(call.integer(0));
  if (!file || file->is<PlainFile, StandardOutput>() || call.argument(2) == 0) return SyscallResult::go_on();
  if (file->is<RandomDevice>()) return read_random(call);
  const bool is_input = file->is<StandardInput>();
  SyscallResult answer = wait_to_read(call, *file,
                                      is_input                ? read_input
                                      : file->is<TimerFile>() ? read_timer
                                                              : go_on_if_readable);
  answer.waits.reads_input = is_input;
  return answer;
}

/// Returns at most `max` of the bytes that the call writes. Returns nothing if its buffers cannot be read.
std::optional<std::string> bytes_to_write(const Syscall& call, std::uint64_t max) {
  std::string bytes;
  bool fails = false;
  for_each_buffer(call, [&](const Buffer& buffer) {
    const std::size_t before = bytes.size();
    bytes.resize(before + std::min(buffer.size, max - before));
    fails = !call.process.read(buffer.address, bytes.data() + before, bytes.size() - before);
    return !fails;
  });
  return fails ? std::nullopt : std::optional(std::move(bytes));
}

void note_output(Syscall& call, std::string_view bytes, bool is_relayed) {
  Machine& machine = call.machine;
  call.process.output.add(call.thread.id, machine.now, bytes);
  if (!machine.standard.is_full())
    machine.traces.add(call.thread.id, call.thread.printing, machine.now, bytes, is_relayed);
}

/// Whether the call writes log output that does not go directly to Hearsay: standard output or error that is
/// redirected to a wrapper or a file, or was reopened by name. Such output is recorded, too, to explain
/// crashes. Output that the user sends to /dev/null does not count.
bool writes_output_elsewhere(Syscall& call) {
  const int number = call.integer(0);
  const std::shared_ptr<File> file = call.file(number);
  if (!file) return false;
  if (number != STDOUT_FILENO && number != STDERR_FILENO)
    return file->is_reopened && file->is<PollableFile>();
  std::error_code error;
  return !file->is<PlainFile>() ||
         std::filesystem::read_symlink(path_of_file(call.process.id(), number), error) != "/dev/null";
}

SyscallResult on_write(Syscall& call) {
  constexpr std::uint64_t kMax = 64 << 20;  // The most bytes in one call. The program retries with the rest.
  constexpr std::uint64_t kMaxRelayed = 1 << 20;
  Machine& machine = call.machine;
  const bool notes_output = machine.traces.begins != nullptr;
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->is<StandardOutput>()) {
    if (notes_output && writes_output_elsewhere(call))
      note_output(call, bytes_to_write(call, kMaxRelayed).value_or(""), true);
    return wait_to_write(call);
  }
  // Bytes that were written to the pipe through other descriptors must come first.
  if (file.use_count() > 2) machine.standard.drain();
  const std::optional<std::string> written = bytes_to_write(call, kMax);
  if (!written) return SyscallResult::give(-EFAULT);
  const std::string& bytes = *written;
  if (notes_output) note_output(call, bytes, false);
  machine.standard.receive(bytes);
  machine.has_stopped = machine.stops_after && machine.stops_after(bytes);
  return machine.has_stopped ? SyscallResult::wait({})
                             : SyscallResult::give(static_cast<std::int64_t>(bytes.size()));
}

}  // namespace

bool is_non_blocking(const Syscall& call, const File& file) {
  const long flags = file.is_reopened ? file_info(call.process.id(), call.integer(0), "flags:", 8)
                                      : fcntl(file.ours.number(), F_GETFL);
  return (flags & O_NONBLOCK) != 0;
}

Nanos timeout_of_real(const File& file, int option) {
  timeval timeout = {};
  socklen_t size = sizeof timeout;
  if (file.is<KernelSocket>()) getsockopt(file.ours.number(), SOL_SOCKET, option, &timeout, &size);
  return nanos(timeout) == 0 ? kForever : nanos(timeout);
}

std::vector<Buffer> buffers_at(const Syscall& call, std::uint64_t address, std::uint64_t count) {
  std::vector<Buffer> buffers(std::min<std::uint64_t>(count, IOV_MAX));
  call.process.read(address, buffers.data(), buffers.size() * sizeof(Buffer));
  return buffers;
}

std::vector<Buffer> buffers_of(const Syscall& call) {
  const int number = call.number();
  if (number == SYS_read || number == SYS_write || number == SYS_sendto || number == SYS_recvfrom)
    return {{call.argument(1), call.argument(2)}};
  if (number != SYS_sendmsg && number != SYS_recvmsg)
    return buffers_at(call, call.argument(1), call.argument(2));
  const auto header = call.get<msghdr>(1);
  return buffers_at(call, reinterpret_cast<std::uint64_t>(header.msg_iov), header.msg_iovlen);
}

std::optional<SyscallResult> go_on_if_readable(Syscall& call) {
  const std::shared_ptr<File> file = call.file(call.integer(0));
  if (file && events_of(call, *file, POLLIN) == 0) return {};
  if (call.number() == SYS_recvmsg && !call.machine.passed.empty()) call.machine.receives = &call.process;
  return SyscallResult::go_on();
}

SyscallResult wait_to_read(Syscall& call, const File& file, std::optional<SyscallResult> (*attempt)(Syscall&),
                           bool may_wait) {
  const Nanos timeout = !may_wait || is_non_blocking(call, file) ? 0 : timeout_of_real(file, SO_RCVTIMEO);
  return call.wait_for(
      {.attempt = attempt, .on_timeout = [](Syscall&) { return SyscallResult::give(-EAGAIN); }}, timeout);
}

SyscallFamily stream_calls() {
  return {{HEARSAY_CALL(read), on_read},
          {HEARSAY_CALL(readv), on_read},
          {HEARSAY_CALL(write), on_write, {}, true},
          {HEARSAY_CALL(writev), on_write, {}, true}};
}

}  // namespace hearsay::host
