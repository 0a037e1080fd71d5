// Unix sockets of nodes on a virtual network. This file gives each machine its own abstract names, and tracks
// the sockets that processes pass to each other.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <xxhash.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/net/stack.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/network/netlink.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

constexpr std::size_t kBeforeName = offsetof(sockaddr_un, sun_path);

/// Maps an abstract socket name to a real one that is unique to this simulated machine, since the real
/// machine has a single namespace for them.
std::string real_name(const Syscall& call, const std::string& name) {
  static const std::uint32_t of_process = std::random_device()();
  const auto of_machine = reinterpret_cast<std::uintptr_t>(call.machine.network);
  return '\0' +
         fmt::format("{:08x}{:012x}{:016x}", of_process, of_machine, XXH3_64bits(name.data(), name.size()));
}

/// Returns the abstract name that the call binds, connects or sends to, including its leading NUL. Returns
/// nothing if the call has none.
std::optional<std::string> abstract_name(const Syscall& call) {
  const int number = call.number();
  const auto header = number == SYS_sendmsg ? call.get<msghdr>(1) : msghdr{};
  const auto [at, given] =
      number == SYS_bind || number == SYS_connect ? Buffer{call.argument(1), call.argument(2)}
      : number == SYS_sendto ? Buffer{call.argument(4), call.argument(5)}
                             : Buffer{reinterpret_cast<std::uint64_t>(header.msg_name), header.msg_namelen};
  sockaddr_un address = {};
  const std::size_t size = static_cast<socklen_t>(given);
  if (at == 0 || size < kBeforeName || size > sizeof address || !call.process.read(at, &address, size) ||
      address.sun_family != AF_UNIX || address.sun_path[0] != 0)
    return {};
  return std::string(address.sun_path, size - kBeforeName);
}

long send_in_place(const Syscall& call, const File& file, sockaddr_un& address, socklen_t size) {
  constexpr std::uint64_t kMax = 1 << 20;
  const auto header = call.number() == SYS_sendmsg ? call.get<msghdr>(1) : msghdr{};
  if (header.msg_controllen > 0)
    call.machine.network->note_unsupported("control messages to an abstract name");
  std::string bytes;
  for (const Buffer& buffer : buffers_of(call)) {
    const std::size_t before = bytes.size();
    bytes.resize(before + std::min(buffer.size, kMax - before));
    call.process.read(buffer.address, bytes.data() + before, bytes.size() - before);
  }
  return sendto(file.ours.number(), bytes.data(), bytes.size(), MSG_NOSIGNAL,
                reinterpret_cast<sockaddr*>(&address), size);
}

/// Binds, connects or sends on behalf of the process, using the real name. It never blocks. An empty `name`
/// requests an automatic one.
SyscallResult use_abstract_name(Syscall& call, const File& file, std::string name) {
  net::Stack& stack = *call.machine.network;
  sockaddr_un address = {AF_UNIX, {}};
  if (name.empty()) name = '\0' + fmt::format("{:05x}", call.process.draw()[0] >> 12);
  const std::string real = real_name(call, name);
  const auto size =
      static_cast<socklen_t>(kBeforeName + real.copy(address.sun_path, sizeof address.sun_path));
  if (call.number() == SYS_bind) {
    stack.abstract_names[real] = name;
    return syscall_result_of(bind(file.ours.number(), reinterpret_cast<sockaddr*>(&address), size));
  }
  const int flags = fcntl(file.ours.number(), F_GETFL);
  fcntl(file.ours.number(), F_SETFL, flags | O_NONBLOCK);
  const SyscallResult answer = syscall_result_of(
      call.number() == SYS_connect ? connect(file.ours.number(), reinterpret_cast<sockaddr*>(&address), size)
                                   : send_in_place(call, file, address, size));
  fcntl(file.ours.number(), F_SETFL, flags);
  if (answer.result >= 0) stack.unix_socket_activity = stack.unix_socket_activity.value_or(0);
  return answer;
}

std::optional<SyscallResult> reach_abstract_name(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  const std::optional<std::string> name = abstract_name(call);
  // Another thread has changed the arguments in the meantime.
  if (!file || !name) return SyscallResult::give(file ? -EFAULT : -EBADF);
  const SyscallResult answer = use_abstract_name(call, *file, *name);
  return answer.result == -EAGAIN ? std::nullopt : std::optional(answer);
}

/// Handles `getsockname` and `getpeername`, which must report an abstract name as the program gave it.
SyscallResult name_unix_socket(Syscall& call, const File& file) {
  sockaddr_storage address = {};
  socklen_t size = sizeof address;
  if ((call.number() == SYS_getsockname ? getsockname : getpeername)(
          file.ours.number(), reinterpret_cast<sockaddr*>(&address), &size) != 0 ||
      !show_abstract_name(call, address, size))
    return SyscallResult::go_on();
  call.process.write(call.argument(1), &address, std::min(size, call.get<socklen_t>(2)));
  call.put(2, size);
  return SyscallResult::give(0);
}

/// Records the sockets that a `sendmsg` passes with SCM_RIGHTS. For a socket of the virtual network, the
/// process holds only a dummy descriptor, and that is all that the kernel passes. So the host must keep the
/// emulated socket open until the receiver has it.
void note_passed_files(Syscall& call, const msghdr& header) {
  constexpr std::size_t kMax = 4'096;
  std::string control(std::min(header.msg_controllen, kMax), '\0');
  if (control.empty() ||
      !call.process.read(reinterpret_cast<std::uint64_t>(header.msg_control), control.data(), control.size()))
    return;
  cmsghdr message = {};
  for (std::size_t at = 0; at + sizeof message <= control.size(); at += CMSG_ALIGN(message.cmsg_len)) {
    std::memcpy(&message, &control[at], sizeof message);
    if (message.cmsg_len < sizeof message || message.cmsg_len > control.size() - at) return;
    int number = 0;
    for (std::size_t each = sizeof message;
         message.cmsg_type == SCM_RIGHTS && each + sizeof number <= message.cmsg_len; each += sizeof number) {
      std::memcpy(&number, &control[at + each], sizeof number);
      if (std::shared_ptr<File> file = call.process.files.known(number);
          file && file->is<VirtualSocket, KernelSocket>())
        call.machine.passed.push_back(std::move(file));
    }
  }
}

}  // namespace

bool show_abstract_name(const Syscall& call, sockaddr_storage& address, socklen_t& size) {
  if (call.machine.network == nullptr || address.ss_family != AF_UNIX || size <= kBeforeName) return false;
  char* const name = reinterpret_cast<char*>(&address) + kBeforeName;
  const auto& names = call.machine.network->abstract_names;
  const auto found = names.find({name, size - kBeforeName});
  if (found == names.end()) return false;
  size = static_cast<socklen_t>(kBeforeName + found->second.copy(name, sizeof address - kBeforeName));
  return true;
}

/// A message with descriptors or credentials is left to the kernel, since only the kernel can deliver those.
/// The process then sees the sender's real name.
std::optional<SyscallResult> receive_from_abstract_name(Syscall& call) {
  constexpr std::uint64_t kMax = 1 << 20;
  const std::shared_ptr<File> file = call.file(call.integer(0));
  if (!file || call.machine.network == nullptr || call.machine.network->abstract_names.empty())
    return go_on_if_readable(call);
  const bool has_header = call.number() == SYS_recvmsg;
  const auto theirs = has_header ? call.get<msghdr>(1) : msghdr{};
  const std::uint64_t name = has_header ? reinterpret_cast<std::uint64_t>(theirs.msg_name) : call.argument(4);
  sockaddr_storage sender = {};
  char first = 0;
  iovec part = {&first, 1};
  msghdr ours = {&sender, sizeof sender, &part, 1, nullptr, 0, 0};
  if (name == 0 || recvmsg(file->ours.number(), &ours, MSG_PEEK | MSG_DONTWAIT) < 0 ||
      !show_abstract_name(call, sender, ours.msg_namelen))
    return go_on_if_readable(call);
  if ((ours.msg_flags & MSG_CTRUNC) != 0 && theirs.msg_controllen > 0) {
    call.machine.network->note_unsupported("control messages from an abstract name");
    return go_on_if_readable(call);
  }
  const std::vector<Buffer> buffers = buffers_of(call);
  std::uint64_t space = 0;
  for (const Buffer& buffer : buffers) space += std::min(buffer.size, kMax - space);
  std::string bytes(space, '\0');
  part = {bytes.data(), bytes.size()};
  const socklen_t size = ours.msg_namelen;
  ours = {nullptr, 0, &part, 1, nullptr, 0, 0};
  const SyscallResult answer =
      syscall_result_of(recvmsg(file->ours.number(), &ours, flags_of_transfer(call) | MSG_DONTWAIT));
  std::string_view rest =
      std::string_view(bytes).substr(0, static_cast<std::size_t>(std::max<std::int64_t>(answer.result, 0)));
  for (const Buffer& buffer : buffers) {
    const std::string_view piece = rest.substr(0, buffer.size);
    call.process.write(buffer.address, piece.data(), piece.size());
    rest.remove_prefix(piece.size());
  }
  const std::uint64_t size_at =
      has_header ? call.argument(1) + offsetof(msghdr, msg_namelen) : call.argument(5);
  call.process.write(name, &sender, std::min(size, call.process.at<socklen_t>(size_at)));
  call.process.put(size_at, size);
  if (has_header) {
    call.process.put(call.argument(1) + offsetof(msghdr, msg_controllen), std::size_t{0});
    call.process.put(call.argument(1) + offsetof(msghdr, msg_flags), ours.msg_flags);
  }
  return answer;
}

SyscallResult handle_other_file(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->is<KernelSocket>()) return handle_without_network(call);
  if (file->as<KernelSocket>().kernel) return handle_netlink(call, *file);
  const int number = call.number();
  if (number == SYS_getsockname || number == SYS_getpeername) return name_unix_socket(call, *file);
  if (const std::optional<std::string> name = abstract_name(call))
    return number == SYS_bind ? use_abstract_name(call, *file, *name)
                              : wait_for_queue(call, *file, reach_abstract_name);
  if (number == SYS_sendmsg) note_passed_files(call, call.get<msghdr>(1));
  return handle_without_network(call);
}

void take_passed_files(Machine& machine) {
  Process* const process = std::exchange(machine.receives, nullptr);
  if (process == nullptr) return;
  std::error_code error;
  for (const auto& open :
       std::filesystem::directory_iterator(fmt::format("/proc/{}/fd", process->id()), error)) {
    const int number = std::stoi(open.path().filename());
    struct stat theirs = {};
    if (process->files.known(number) || stat(open.path().c_str(), &theirs) != 0 || !S_ISSOCK(theirs.st_mode))
      continue;
    const auto same = std::ranges::find_if(machine.passed, [&](const std::shared_ptr<File>& file) {
      struct stat ours = {};
      return fstat(file->ours.number(), &ours) == 0 && ours.st_ino == theirs.st_ino;
    });
    if (same == machine.passed.end()) continue;
    process->files.set(number, *same);
    machine.passed.erase(same);
  }
}

}  // namespace hearsay::host
