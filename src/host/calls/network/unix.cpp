// Unix sockets on a virtual network: abstract names that belong to one machine, and sockets that a process
// passes on.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <xxhash.h>

#include <algorithm>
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

#include "host/calls/files.hpp"
#include "host/calls/network/netlink.hpp"
#include "host/calls/network/network.hpp"
#include "host/calls/table.hpp"
#include "host/net/stack.hpp"

namespace hearsay::host {
namespace {

constexpr std::size_t kBeforeName = offsetof(sockaddr_un, sun_path);

/// All abstract names of the real machine share one space. So those of a virtual one get this in front.
std::string prefix_of_names(const Call& call) {
  static const std::uint32_t of_process = std::random_device()();
  const auto of_machine = reinterpret_cast<std::uintptr_t>(call.machine.network);
  return '\0' + fmt::format("{:08x}{:012x}", of_process, of_machine);
}

/// The abstract name in a sockaddr, with its first zero. Nothing if there is none.
std::optional<std::string> abstract_name(const Call& call, std::uint64_t at, std::uint64_t given) {
  sockaddr_un address = {};
  const std::size_t size = static_cast<socklen_t>(given);
  if (at == 0 || size < kBeforeName || size > sizeof address || !call.process.read(at, &address, size) ||
      address.sun_family != AF_UNIX || address.sun_path[0] != 0)
    return {};
  return std::string(address.sun_path, size - kBeforeName);
}

long send_in_place(const Call& call, const File& file, sockaddr_un& address, socklen_t size) {
  constexpr std::uint64_t kMost = 1 << 20;
  const bool has_header = call.number() == SYS_sendmsg;
  const auto header = has_header ? call.get<msghdr>(1) : msghdr{};
  if (header.msg_controllen > 0) call.machine.network->lacks("control messages to an abstract name");
  std::string bytes;
  for (const Buffer& buffer :
       has_header ? buffers_at(call, reinterpret_cast<std::uint64_t>(header.msg_iov), header.msg_iovlen)
                  : std::vector<Buffer>{{call.argument(1), call.argument(2)}}) {
    const std::size_t before = bytes.size();
    bytes.resize(before + std::min(buffer.size, kMost - before));
    call.process.read(buffer.address, bytes.data() + before, bytes.size() - before);
  }
  return sendto(file.ours.number(), bytes.data(), bytes.size(), MSG_NOSIGNAL,
                reinterpret_cast<sockaddr*>(&address), size);
}

/// We bind, connect or send in place of the process, and never wait. An empty name asks for any one.
Answer use_abstract_name(Call& call, const File& file, std::string name) {
  net::Stack& stack = *call.machine.network;
  const std::string prefix = prefix_of_names(call);
  sockaddr_un address = {AF_UNIX, {}};
  if (name.empty()) name = '\0' + fmt::format("{:05x}", call.process.draw()[0] >> 12);
  if (!name.starts_with(prefix))
    name = prefix + (prefix.size() + name.size() > sizeof address.sun_path
                         ? fmt::to_string(XXH3_64bits(name.data(), name.size()))
                         : name);
  const auto size =
      static_cast<socklen_t>(kBeforeName + name.copy(address.sun_path, sizeof address.sun_path));
  if (call.number() == SYS_bind)
    return answer_of(bind(file.ours.number(), reinterpret_cast<sockaddr*>(&address), size));
  const int flags = fcntl(file.ours.number(), F_GETFL);
  fcntl(file.ours.number(), F_SETFL, flags | O_NONBLOCK);
  const Answer answer = answer_of(
      call.number() == SYS_connect ? connect(file.ours.number(), reinterpret_cast<sockaddr*>(&address), size)
                                   : send_in_place(call, file, address, size));
  fcntl(file.ours.number(), F_SETFL, flags);
  if (answer.result >= 0) stack.hidden_work = stack.hidden_work.value_or(0);
  return answer;
}

/// A socket shows its own name, and that of its peer, as the program wrote it.
Answer name_unix_socket(Call& call, const File& file) {
  sockaddr_un address = {};
  socklen_t size = sizeof address;
  const std::string prefix = prefix_of_names(call);
  if ((call.number() == SYS_getsockname ? getsockname : getpeername)(
          file.ours.number(), reinterpret_cast<sockaddr*>(&address), &size) != 0 ||
      !std::string_view(address.sun_path, sizeof address.sun_path).starts_with(prefix))
    return Answer::go_on();
  size -= static_cast<socklen_t>(prefix.size());
  std::memmove(address.sun_path, address.sun_path + prefix.size(), size - kBeforeName);
  call.process.write(call.argument(1), &address, std::min(size, call.get<socklen_t>(2)));
  call.put(2, size);
  return Answer::give(0);
}

/// The kernel passes our stand-in for a virtual socket. That must stay open until its receiver has it.
void note_passed_files(Call& call, const msghdr& header) {
  constexpr std::size_t kMost = 4'096;
  std::string control(std::min(header.msg_controllen, kMost), '\0');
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
          file && (file->kind == File::Kind::network || file->kind == File::Kind::socket))
        call.machine.passed.push_back(std::move(file));
    }
  }
}

}  // namespace

Answer handle_other_file(Call& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || file->kind != File::Kind::socket) return handle_without_network(call);
  if (file->kernel) return handle_netlink(call, *file);
  const int number = call.number();
  if (number == SYS_getsockname || number == SYS_getpeername) return name_unix_socket(call, *file);
  const auto header = number == SYS_sendmsg ? call.get<msghdr>(1) : msghdr{};
  if (const std::optional<std::string> name =
          number == SYS_bind || number == SYS_connect
              ? abstract_name(call, call.argument(1), call.argument(2))
          : number == SYS_sendto
              ? abstract_name(call, call.argument(4), call.argument(5))
              : abstract_name(call, reinterpret_cast<std::uint64_t>(header.msg_name), header.msg_namelen))
    return use_abstract_name(call, *file, *name);
  note_passed_files(call, header);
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
