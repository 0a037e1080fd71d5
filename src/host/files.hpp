#pragma once

// The host's mirror of a process's descriptor table.
//
// The host must know whether a file is ready without asking the process, and containers forbid copying a
// descriptor out of a process. So the host creates each pipe, socket and similar file itself, keeps one
// descriptor, and installs a duplicate in the process.

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "base/check.hpp"
#include "host/descriptor.hpp"
#include "host/file_times.hpp"

namespace hearsay::host {

namespace net {
class Socket;
}

struct File;

/// A file that is always ready, such as one on disk.
struct PlainFile {
  /// The file's virtual timestamps. Unset until the first write, and null if it is not a regular file.
  std::optional<FileTimes::Times*> times = {};
};

/// /dev/random or /dev/urandom.
struct RandomDevice {};

struct StandardInput {};
struct StandardOutput {};

/// A pipe, an eventfd or a similar kernel object. Polling `File::ours` shows whether it is ready.
struct PollableFile {};

/// An epoll instance. The kernel watches real files, and the host watches virtual sockets.
struct EpollFile {
  /// The registration of a virtual socket, or of a nested epoll instance.
  struct Watch {
    std::weak_ptr<File> file;
    std::uint32_t events;
    std::uint64_t data;
    bool is_new = true;
    bool is_spent = false;  ///< Whether EPOLLONESHOT has disabled the watch.
    /// The socket's counts of becoming readable and writable (`net::Socket::Edges`) when epoll last reported
    /// it. EPOLLET reports it again only if they have grown.
    std::uint64_t seen_in = 0;
    std::uint64_t seen_out = 0;
  };

  std::map<int, Watch> watches = {};  ///< Keyed by the watched descriptor.
  /// The descriptors in `watches` that may have events. A socket adds its descriptor whenever it changes.
  /// Null until the first watch is added.
  std::shared_ptr<std::set<int>> ready = {};
  bool has_kernel_watches = false;  ///< Whether a file was ever registered with the kernel's instance.
  int last_reported = -1;           ///< The descriptor after which the next `epoll_wait` starts its scan.
};

/// A socket of the real kernel, such as a Unix socket. It is pollable, and may have a timeout.
struct KernelSocket {
  /// Open only for an emulated netlink socket: the end of the socket pair on which the host sends replies.
  Descriptor kernel = {};
};

/// A timerfd. It is implemented as an eventfd, which a virtual timer increments.
struct TimerFile {
  bool is_cancelled = false;  ///< Whether a clock step has cancelled it (TFD_TIMER_CANCEL_ON_SET).
};

/// A signalfd. It is ready if one of `signals` is pending for the process that polls it.
struct SignalFile {
  std::uint64_t signals = 0;
};

/// A TCP or UDP socket on the virtual network. `File::ours` is a placeholder that only holds the flags.
struct VirtualSocket {
  using Options = std::map<std::pair<int, int>, std::string>;

  std::shared_ptr<net::Socket> socket;  ///< Never null.
  Options options = {};                 ///< The options that the program has set, by level and name.
  pid_t owner = 0;                      ///< The receiver of SIGIO, if O_ASYNC is set.
  /// How often the socket had become readable (`net::Socket::Edges::in`) when the host last checked whether
  /// to send SIGIO.
  std::uint64_t signalled = 0;
};

/// An open file description. Duplicated and inherited descriptors share it, and `ours` closes with the last
/// of them.
struct File {
  using Kind = std::variant<PlainFile, RandomDevice, StandardInput, StandardOutput, PollableFile, EpollFile,
                            KernelSocket, TimerFile, SignalFile, VirtualSocket>;

  Kind kind = PlainFile{};
  Descriptor ours = {};      ///< The host's descriptor. Not open for a file on disk that the process opened.
  bool is_reopened = false;  ///< Whether `ours` was opened separately, and so has its own flags.

  // The next two fields apply to any file that has a path, including a named pipe.
  /// Whether the file was already open when the node's overlay made a private copy of it. The descriptor then
  /// still refers to the original.
  bool predates_copy = false;
  /// If Hearsay has emulated a rename of the file (see mover.hpp), a descriptor of its new location.
  /// Otherwise null.
  std::shared_ptr<const Descriptor> moved = {};

  /// Whether the file is of one of the given `Kinds`.
  template <typename... Kinds>
  bool is() const {
    return (std::holds_alternative<Kinds>(kind) || ...);
  }

  /// Returns the state of a file that the caller knows to be of kind `T`.
  template <typename T, typename Self>
  auto& as(this Self& self) {
    HEARSAY_CHECK(std::holds_alternative<T>(self.kind), "a file is used as another kind of file");
    return std::get<T>(self.kind);
  }
};

/// Returns the state of `file` if it is of kind `T`. Returns null for another kind, or if `file` is null.
template <typename T>
T* file_as(const std::shared_ptr<File>& file) {
  return file ? std::get_if<T>(&file->kind) : nullptr;
}

/// The descriptors of one process that the host knows about.
class Files {
 public:
  /// Returns the file that descriptor `number` of `process` refers to, or null if it is not open. A file that
  /// the host did not create is looked up in /proc. Throws `NotVirtual` if the real machine does not let the
  /// host watch that file.
  std::shared_ptr<File> find(pid_t process, int number);

  /// Returns the file of descriptor `number` if it is already in the table, and otherwise null.
  std::shared_ptr<File> known(int number) const;

  /// Records the file of a descriptor. A null `file` means that the descriptor is closed, or that its file is
  /// unknown.
  void set(int number, std::shared_ptr<File> file);
  void erase(std::uint32_t first, std::uint32_t last);

  /// Removes the descriptors that `execve` has closed.
  void after_exec(pid_t process);

  /// Returns the number of descriptors that are sockets.
  std::size_t sockets() const;

  /// Returns the mask of the signals for which the process has a signalfd.
  std::uint64_t signals() const;

 private:
  std::map<int, std::shared_ptr<File>> files_;
  std::set<int> signalfds_;  // The descriptors that have ever referred to a signalfd.
};

/// Returns the path in /proc through which Hearsay reaches a descriptor of `process`.
std::string path_of_file(pid_t process, int number);

/// Whether the process has a descriptor with this number.
bool is_open(pid_t process, int number);

/// Duplicates a descriptor of `process` into Hearsay, sharing its offset and flags. The result is not open
/// where `pidfd_getfd` is forbidden, as in Docker.
Descriptor duplicate_of(pid_t process, int number);

/// Returns the value of `key` in /proc/PROCESS/fdinfo/NUMBER, parsed in `base`. Returns 0 if the key is
/// missing.
long file_info(pid_t process, int number, const char* key, int base);

}  // namespace hearsay::host
