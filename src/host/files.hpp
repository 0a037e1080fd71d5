#pragma once

// The open files of a process. We must see whether a file is ready without asking the process, and
// containers forbid taking a descriptor out of it. So we make each pipe, socket and the like ourselves, keep
// a descriptor, and hand a copy to the process.

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "host/descriptor.hpp"
#include "host/file_times.hpp"

namespace hearsay::host {

namespace net {
class Socket;
}

/// An open file. Descriptors that were duplicated or inherited share it. Ours closes with the last of them.
struct File {
  enum class Kind {
    plain,     ///< always ready, like a file on disk
    random,    ///< /dev/random or /dev/urandom
    input,     ///< the node's standard input
    output,    ///< the node's standard output
    pollable,  ///< `ours` shows whether it is ready
    socket,    ///< pollable, and it may have a timeout
    timer,     ///< a timerfd. It is really an eventfd, to which a virtual timer adds
    signals,   ///< a signalfd: ready if the process has one of `signals` pending
    network,   ///< a virtual socket
  } kind = Kind::plain;
  Descriptor ours = {};
  std::uint64_t signals = 0;
  bool is_reopened = false;   ///< `ours` does not share the flags of the process's descriptor
  bool is_cancelled = false;  ///< of a timer
  std::optional<FileTimes::Times*> times = {};  ///< null: it is no regular file; nothing: not yet known

  bool predates_copy = false;                    ///< It was open when the layer copied its file.
  std::shared_ptr<const Descriptor> moved = {};  ///< leads to its place, once a Mover has moved it

  // ---- A virtual socket, and the options that the program set, by level and name.
  using Options = std::map<std::pair<int, int>, std::string>;
  std::shared_ptr<net::Socket> socket = {};
  Options options = {};

  pid_t owner = 0;              ///< that gets SIGIO, with O_ASYNC
  std::uint64_t signalled = 0;  ///< the edges of the socket at the last such signal

  /// Of a netlink socket on a virtual network: the other end of the Unix socket that stands for it.
  Descriptor kernel = {};

  // ---- An epoll file, and the virtual sockets in it, by descriptor.
  struct Watch {
    std::weak_ptr<File> file;
    std::uint32_t events;
    std::uint64_t data;
    bool is_new = true;
    bool is_spent = false;      ///< by EPOLLONESHOT
    std::uint64_t seen_in = 0;  ///< the edges of the socket when it was last reported
    std::uint64_t seen_out = 0;
  };
  bool is_epoll = false;
  std::map<int, Watch> watches = {};
  /// The descriptors in `watches` that may have events. A socket adds its descriptor whenever it changes.
  std::shared_ptr<std::set<int>> ready = {};
  bool has_kernel_watches = false;  ///< The kernel's epoll file has had a file to watch.
  int last_reported = -1;
};

class Files {
 public:
  /// The file that a descriptor of `process` refers to; null if it is not open. Looks up a file that we did
  /// not make. Throws NotVirtual if the machine does not let us watch that file.
  std::shared_ptr<File> find(pid_t process, int number);

  /// The same, if we know the file already.
  std::shared_ptr<File> known(int number) const;

  /// With null: the descriptor is closed, or refers to a file that we do not know.
  void set(int number, std::shared_ptr<File> file);
  void erase(std::uint32_t first, std::uint32_t last);

  /// Forgets the descriptors that exec closed.
  void after_exec(pid_t process);

  /// How many of its descriptors are sockets.
  std::size_t sockets() const;

  /// The signals for which the process has a signalfd.
  std::uint64_t signals() const;

 private:
  std::map<int, std::shared_ptr<File>> files_;
  std::set<int> signalfds_;  // These descriptors have referred to a signalfd.
};

/// The path by which we reach a descriptor of a process.
std::string path_of_file(pid_t process, int number);

/// Whether the process has a descriptor with this number.
bool is_open(pid_t process, int number);

/// Our own descriptor for the same open file, with its position and flags. None where that is forbidden, as
/// in Docker.
Descriptor duplicate_of(pid_t process, int number);

/// A value in /proc/PROCESS/fdinfo/NUMBER, which is written in `base`. 0 if there is none.
long file_info(pid_t process, int number, const char* key, int base);

}  // namespace hearsay::host
