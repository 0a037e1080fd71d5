#pragma once

// What the handlers share for a node on a virtual network. Its sockets of UDP and TCP are those of host/net.
// The process holds an unconnected Unix socket in the place of each, which only keeps the flags.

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

/// The virtual socket that a descriptor refers to; null if it is anything else.
std::shared_ptr<File> virtual_socket(const Syscall& call, int descriptor);

/// Returns the network stack's socket. `file` must be a virtual socket.
inline net::Socket& socket_of(const File& file) { return *file.as<VirtualSocket>().socket; }

/// Makes the kernel take a virtual socket for idle, before it polls the socket itself.
void appear_idle(const File& socket);

/// Handles a call whose first argument is no virtual socket. It may be one of netlink, or have an abstract
/// name.
SyscallResult handle_other_file(Syscall& call);

/// Changes a real abstract name to the one that a program of this machine wrote. Returns whether it was such
/// a name.
bool show_abstract_name(const Syscall& call, sockaddr_storage& address, socklen_t& size);

/// An `attempt` for a call that receives on a real socket. It hides the real name of the sender.
std::optional<SyscallResult> receive_from_abstract_name(Syscall& call);

/// A handler for calls whose first argument is a virtual socket.
template <SyscallResult (*kHandle)(Syscall&, File&)>
SyscallResult for_socket(Syscall& call) {
  const std::shared_ptr<File> file = virtual_socket(call, call.integer(0));
  call.thread.moved = 0;
  return file ? kHandle(call, *file) : handle_other_file(call);
}

/// The same for `Wait::attempt`. Another thread may have closed the socket.
template <std::optional<SyscallResult> (*kAttempt)(Syscall&, File&)>
std::optional<SyscallResult> attempt_on_socket(Syscall& call) {
  const std::shared_ptr<File> file = virtual_socket(call, call.integer(0));
  return file ? kAttempt(call, *file) : SyscallResult::give(-EBADF);
}

/// Lets `attempt` end the call, and waits as long as the socket allows: `timeout` is SO_RCVTIMEO or
/// SO_SNDTIMEO. A call that has `moved` something returns that when it has to end.
SyscallResult wait_on_socket(Syscall& call, const File& file, int timeout,
                             std::optional<SyscallResult> (*attempt)(Syscall&), bool may_wait = true);

/// The errno of a call that waits on a socket when a signal comes.
int error_at_signal(const Syscall& call);

/// For a connect or a send of a real socket. `attempt` returns nothing while the queue of its peer is full.
SyscallResult wait_for_queue(Syscall& call, const File& file,
                             std::optional<SyscallResult> (*attempt)(Syscall&));

/// The value of SO_RCVTIMEO or SO_SNDTIMEO; kForever if it is not set.
Nanos timeout_of(const File& file, int option);

/// The control messages that the options of a socket ask for.
std::string control_messages(const Syscall& call, const File& file, const net::Socket::Received& datagram);

/// Reads a sockaddr. Returns 0 or a negative errno.
int read_address(const Syscall& call, const net::Socket& socket, std::uint64_t at, std::uint64_t size,
                 net::Address& address);

/// Writes a sockaddr, and its size to the socklen_t at `size_at`. Does nothing if `at` is null.
void write_address(const Syscall& call, const net::Socket& socket, const net::Address& meant,
                   std::uint64_t at, std::uint64_t size_at);

/// Whether an epoll file has an event of a virtual socket.
bool has_virtual_events(const EpollFile& epoll);

/// Ends a call of epoll_wait with its events, if a virtual socket has one. `file` must be an epoll file.
std::optional<SyscallResult> give_virtual_events(Syscall& call, File& file);

/// Call these before each trapped call, and the second also when packets have come.
void take_passed_files(Machine& machine);
void signal_owners(Machine& machine);

/// Refuses to open a file through which a program could change the real machine, and notes those that it
/// reads.
std::optional<SyscallResult> intercept_open(const Syscall& call, const std::string& path,
                                            const OpenRequest& opening);

/// Programs read /etc/hosts again only if its time or its size has changed.
struct statx status_of_hosts(const net::Stack& stack);

/// The text of a file that describes the machine, such as /etc/hosts; nothing: the real file serves.
/// The program opens it with `flags`.
std::optional<std::string> text_of_machine(const Syscall& call, const std::string& path, int flags);

}  // namespace hearsay::host
