// Handles F_SETOWN, and sends SIGIO for virtual sockets.

#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <utility>

#include "host/net/socket.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

SyscallResult on_fcntl(Syscall& call) {
  if (call.integer(1) != F_SETOWN) return handle_without_network(call);
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->ours || file->is_reopened) return SyscallResult::go_on();
  const pid_t owner = real_id(call.machine, call.integer(2));
  const bool is_of_node = std::ranges::any_of(processes_of_node(call.machine), [owner](const Process* each) {
    return each->id() == owner || -getpgid(each->id()) == owner;
  });
  if (owner != 0 && !is_of_node) return SyscallResult::give(-ESRCH);
  auto* const socket = file_as<VirtualSocket>(file);
  if (socket == nullptr) return syscall_result_of(fcntl(file->ours.number(), F_SETOWN, owner));
  if (std::exchange(socket->owner, owner) == 0) call.machine.owned.push_back(file);
  socket->signalled = socket_of(*file).edges().in;
  return SyscallResult::give(0);
}

}  // namespace

void signal_owners(Machine& machine) {
  std::erase_if(machine.owned, [&](const std::weak_ptr<File>& each) {
    const std::shared_ptr<File> file = each.lock();
    if (!file) return true;
    auto& socket = file->as<VirtualSocket>();
    if (socket.owner == 0) return true;
    const std::uint64_t edges = socket_of(*file).edges().in;
    const bool is_of_node = std::ranges::contains(machine.processes, std::abs(socket.owner), &Process::id);
    if (std::exchange(socket.signalled, edges) != edges && is_of_node &&
        (fcntl(file->ours.number(), F_GETFL) & O_ASYNC) != 0) {
      kill(socket.owner, SIGIO);
      machine.signalled();
    }
    return false;
  });
}

SyscallFamily network_owner_calls() {
  return {{HEARSAY_CALL(fcntl), on_fcntl, {1, {F_DUPFD, F_DUPFD_CLOEXEC, F_SETLKW, F_OFD_SETLKW, F_SETOWN}}}};
}

}  // namespace hearsay::host
