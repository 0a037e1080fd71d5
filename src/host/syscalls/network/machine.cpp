// Emulates the calls and files from which a server learns about its machine, such as its host name and its
// load. Servers send such facts to each other, so none of them may depend on the real machine's load.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <string>

#include "base/unicode.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/network/interfaces.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {
namespace {

const std::string& name_of_machine(const Syscall& call) {
  return call.machine.network->address_book().name(call.machine.network->machine());
}

SyscallResult on_uname(Syscall& call) {
  utsname about = {};
  uname(&about);
  std::memset(about.nodename, 0, sizeof about.nodename);
  name_of_machine(call).copy(about.nodename, sizeof about.nodename - 1);
  call.put(0, about);
  return SyscallResult::give(0);
}

SyscallResult on_getrusage(Syscall& call) {
  call.put(1, rusage{});
  return SyscallResult::give(0);
}

/// Returns the content of /etc/hosts for a program that opens it with `flags`.
///
/// The resolver of musl ignores nsswitch.conf, and queries DNS only for names that are not in this file. It
/// skips a line that begins with a space, and only musl passes O_LARGEFILE with O_CLOEXEC. So for musl, the
/// lines of other machines are indented, which makes it query DNS for them.
std::string text_of_hosts(const net::Stack& stack, int flags) {
  // O_LARGEFILE. x86-64 and arm64 swap its value with that of O_NOFOLLOW.
  constexpr int kLargeFile = (0100000 | 0400000) & ~O_NOFOLLOW;
  const net::NameServer::Hosts& hosts = stack.name_server->hosts_of(stack);
  std::string text = hosts.own;
  for (const std::string& line : hosts.others) text += (flags == (O_CLOEXEC | kLargeFile) ? " " : "") + line;
  return text;
}

/// Returns a deterministic /proc/self/stat, which shows no CPU time and a constant amount of memory.
std::string stat_of(const Syscall& call) {
  constexpr std::uint64_t kBytes = 16 << 20;
  std::string text =
      fmt::format("{0} (server) S 1 {0} {0} 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 {1} {2}", call.process.shown_id,
                  kBytes, kBytes / static_cast<std::uint64_t>(getpagesize()));
  for (int field = 25; field <= 52; ++field) text += " 0";
  return text + '\n';
}

}  // namespace

struct statx status_of_hosts(const net::Stack& stack) {
  struct statx about = {};
  about.stx_mask = STATX_BASIC_STATS;
  about.stx_mode = S_IFREG | 0644;
  about.stx_nlink = 1;
  about.stx_size = text_of_hosts(stack, 0).size();
  about.stx_mtime.tv_sec = about.stx_ctime.tv_sec =
      kDateOfBoot / kNanosInSecond + stack.name_server->hosts_of(stack).version;
  return about;
}

/// Returns the emulated content of the file `path`, or nothing if the real file should be used.
///
/// resolv.conf has "search ." for a host name with a domain, since resolvers would otherwise also try each
/// name in that domain. nsswitch.conf lists only DNS, so that Hearsay's name server sees which names a
/// program needs. If glibc fell back on /etc/hosts, it would report a timeout as an unknown name.
std::optional<std::string> text_of_machine(const Syscall& call, const std::string& path, int flags) {
  if (path == "/etc/hosts") return text_of_hosts(*call.machine.network, flags);
  if (path == "/etc/resolv.conf")
    return fmt::format("nameserver {}\noptions ndots:0\n{}", net::NameServer::address().ip_text(),
                       !name_of_machine(call).contains('.') ? "" : "search .\n");
  if (path == "/etc/nsswitch.conf") return "passwd: files\ngroup: files\nhosts: dns\n";
  if (path == "/etc/hostname" || path == "/proc/sys/kernel/hostname") return name_of_machine(call) + '\n';
  if (path == "/proc/loadavg") return "0.00 0.00 0.00 1/1 1\n";
  if (path == "/proc/self/stat" ||
      (path.starts_with("/proc/") && path == fmt::format("/proc/{}/stat", call.process.shown_id)))
    return stat_of(call);
  if (path != "/proc/stat") return text_of_interfaces(*call.machine.network, path);
  return fmt::format("cpu  {0}\ncpu0 {0}\nbtime {1}\n", "0 0 0 0 0 0 0 0 0 0",
                     call.machine.date_of_boot / kNanosInSecond);
}

std::optional<SyscallResult> intercept_open(const Syscall& call, const std::string& path,
                                            const OpenRequest& opening) {
  constexpr std::array kOfSystem = {"/usr/", "/lib", "/proc/", "/sys/", "/dev/"};
  const bool reads = (opening.flags & O_ACCMODE) == O_RDONLY;
  const auto has_it = [&](const char* directory) { return path.starts_with(directory); };
  if (reads && (call.machine.container || std::ranges::any_of(kOfSystem, has_it))) return {};
  net::Stack& stack = *call.machine.network;
  const std::string whole = absolute_path(call, {opening.directory, path}).lexically_normal();
  if (reads) {
    net::Remarks::add(stack.remarks.read, whole, net::Remarks::kMaxPaths);
    return {};
  }
  if (whole == "/dev/net/tun") {
    stack.note_unsupported("TUN and TAP devices");
    return SyscallResult::give(-EPERM);
  }
  if (whole.starts_with("/proc/sys") || whole.starts_with("/sys/")) {
    stack.note_unsupported(fmt::format("settings of the kernel that can be changed ({})", printable(whole)));
    return SyscallResult::give(-EROFS);
  }
  return {};
}

SyscallFamily network_machine_calls() {
  const auto refuse = [](Syscall&) { return SyscallResult::give(-EPERM); };
  return {{HEARSAY_CALL(sethostname), refuse},
          {HEARSAY_CALL(setdomainname), refuse},
          {HEARSAY_CALL(uname), on_uname},
          {HEARSAY_CALL(getrusage), on_getrusage}};
}

}  // namespace hearsay::host
