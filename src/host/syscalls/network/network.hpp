#pragma once

// Helpers that the handlers share for a node on a virtual network. The node's UDP and TCP sockets are those
// of host/net. For each of them, the process holds an unconnected Unix socket as a placeholder, which only
// stores the file's flags.

#include <sys/socket.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "host/net/socket.hpp"
#include "host/syscalls/call.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {

/// Returns the file of `descriptor` if it is a virtual socket, and otherwise null.
std::shared_ptr<File> virtual_socket(const Syscall& call, int descriptor);

/// Returns the network stack's socket. `file` must be a virtual socket.
inline net::Socket& socket_of(const File& file) { return *file.as<VirtualSocket>().socket; }

/// Makes the placeholder of a virtual socket appear not ready. Call this before the kernel itself executes a
/// `poll` or `select` on it.
void appear_idle(const File& socket);

/// Handles a call whose first argument is not a virtual socket. It may be a netlink socket, or a Unix socket
/// with an abstract name.
SyscallResult handle_other_file(Syscall& call);

/// Hearsay binds an abstract Unix socket under a different, "real" name that is unique to its simulated
/// machine. If `address` is such a name, this replaces it with the name that the program used. Returns
/// whether it did.
bool show_abstract_name(const Syscall& call, sockaddr_storage& address, socklen_t& size);

/// Tries to complete a blocked receive on a kernel socket, and returns nothing if it must keep waiting. If
/// the sender has an abstract name, it reports the name that the program used, and not the real one.
std::optional<SyscallResult> receive_from_abstract_name(Syscall& call);

/// Adapts `kHandle` into a handler. It is called if the first argument is a virtual socket, and
/// `handle_other_file` otherwise.
template <SyscallResult (*kHandle)(Syscall&, File&)>
SyscallResult for_socket(Syscall& call) {
  const std::shared_ptr<File> file = virtual_socket(call, call.integer(0));
  call.thread.moved = 0;
  return file ? kHandle(call, *file) : handle_other_file(call);
}

/// Adapts `kAttempt` into the callback that retries a blocked call (`SyscallWait::attempt`). The call fails
/// with EBADF if another thread has closed the socket in the meantime.
template <std::optional<SyscallResult> (*kAttempt)(Syscall&, File&)>
std::optional<SyscallResult> attempt_on_socket(Syscall& call) {
  const std::shared_ptr<File> file = virtual_socket(call, call.integer(0));
  return file ? kAttempt(call, *file) : SyscallResult::give(-EBADF);
}

/// Blocks a call on a virtual socket until `attempt` completes it, or the socket's timeout expires. `timeout`
/// names that option: SO_RCVTIMEO or SO_SNDTIMEO. If a timeout or a signal ends the call after a partial
/// transfer, the call returns the amount transferred so far (`Thread::moved`).
SyscallResult wait_on_socket(Syscall& call, const File& file, int timeout,
                             std::optional<SyscallResult> (*attempt)(Syscall&), bool may_wait = true);

/// Returns the errno for a blocked socket call that a signal interrupts.
int error_at_signal(const Syscall& call);

/// Blocks a connect or a send on a kernel socket. `attempt` returns nothing while the peer's queue is full.
SyscallResult wait_for_queue(Syscall& call, const File& file,
                             std::optional<SyscallResult> (*attempt)(Syscall&));

/// Returns the timeout `option`, SO_RCVTIMEO or SO_SNDTIMEO, of a virtual socket, or `kForever` if it is not
/// set.
Nanos timeout_of(const File& file, int option);

/// Returns the control messages for a received `datagram` that the socket's options request, such as
/// IP_PKTINFO.
std::string control_messages(const Syscall& call, const File& file, const net::Socket::Received& datagram);

/// Reads the `sockaddr` at `at` in the process into `address`. Returns 0 or a negative errno.
int read_address(const Syscall& call, const net::Socket& socket, std::uint64_t at, std::uint64_t size,
                 net::Address& address);

/// Writes a `sockaddr` to `at` in the process, and its size to the `socklen_t` at `size_at`. Does nothing if
/// `at` is null.
void write_address(const Syscall& call, const net::Socket& socket, const net::Address& meant,
                   std::uint64_t at, std::uint64_t size_at);

/// Whether an epoll instance has a pending event of a virtual socket.
bool has_virtual_events(const EpollFile& epoll);

/// Completes an `epoll_wait` if a virtual socket has an event, and otherwise returns nothing. `file` must be
/// an epoll instance.
std::optional<SyscallResult> give_virtual_events(Syscall& call, File& file);

/// `take_passed_files` identifies the sockets that a process has just received through SCM_RIGHTS.
/// `signal_owners` sends SIGIO for virtual sockets with new input. Call both before each handler, and
/// `signal_owners` also when packets have arrived.
void take_passed_files(Machine& machine);
void signal_owners(Machine& machine);

/// Returns an error for an `open` through which a program could change the real machine, such as a write to
/// /proc/sys. Otherwise returns nothing, and records a path that is read in `net::Remarks`.
std::optional<SyscallResult> intercept_open(const Syscall& call, const std::string& path,
                                            const OpenRequest& opening);

/// Returns the status of the emulated /etc/hosts. Its timestamp changes with its content, since programs
/// reread the file only if its timestamp or size has changed.
struct statx status_of_hosts(const net::Stack& stack);

/// Returns the emulated content of a file that describes the machine, such as /etc/hosts. Returns nothing if
/// the real file should be used. `flags` are those of the program's `open`.
std::optional<std::string> text_of_machine(const Syscall& call, const std::string& path, int flags);

}  // namespace hearsay::host
