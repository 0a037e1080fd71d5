#include "host/syscalls/terminal.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include "host/disk.hpp"
#include "host/dotnet_runtime.hpp"
#include "host/elf_file.hpp"
#include "host/go_runtime.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// How a program decides whether to buffer its standard output.
enum class Buffering : std::uint8_t {
  by_c_library,
  by_attributes,  ///< Ruby and Perl query the terminal attributes once, at startup.
  none,           ///< The runtime writes each line anyway, and a terminal would only change its log format.
};

Buffering buffering_in(const ElfFile& program) {
  const std::string symbols = program.contents(".dynstr");
  const auto has_any = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view word) { return symbols.contains(word); });
  };
  if (has_any({"ruby_run_node", "perl_run"})) return Buffering::by_attributes;
  return has_any({"Py_BytesMain", "Py_Main", "libnode.so", "_ZN2v88internal", "JLI_Launch", "enif_make_atom"})
             ? Buffering::none
             : Buffering::by_c_library;
}

Buffering buffering_of(const Process& process) {
  return runs_go(process.id()) || runs_dotnet(process.id())
             ? Buffering::none
             : read_once<Buffering, buffering_in>(process.id());
}

bool is_of_assertions(const Syscall& call, int descriptor) {
  const Machine& machine = call.machine;
  return machine.has_opened_assertions && machine.disk != nullptr &&
         path_of_descriptor(machine, call.process, descriptor)
             .native()
             .starts_with(assertions_of(machine.directory));
}

/// Whether `descriptor` is a server's standard output. With `may_be_pipe`, that may also be a pipe to a
/// wrapper.
bool is_needed_output(const Syscall& call, int descriptor, bool may_be_pipe = true) {
  const std::shared_ptr<File> file = call.process.files.known(descriptor);
  return call.machine.is_server() && descriptor == STDOUT_FILENO && file &&
         (file->is<StandardOutput>() || (may_be_pipe && file->is<PollableFile, EpollFile>()));
}

}  // namespace

std::optional<struct statx> status_of_terminal(Syscall& call, int descriptor) {
  constexpr std::uint32_t kMajorOfPseudoTerminals = 136;
  if ((!is_of_assertions(call, descriptor) && !is_needed_output(call, descriptor)) ||
      buffering_of(call.process) != Buffering::by_c_library)
    return {};
  struct statx is = {};
  if (statx(AT_FDCWD, path_of_file(call.process.id(), descriptor).c_str(), 0, STATX_BASIC_STATS, &is) != 0)
    return {};
  is.stx_mode = S_IFCHR | S_IRUSR | S_IWUSR;
  is.stx_rdev_major = kMajorOfPseudoTerminals;
  return is;
}

bool is_terminal_query(int request) {
  return std::ranges::contains(kTerminalQueries, static_cast<std::uint32_t>(request));
}

/// Handles the `ioctl` requests for a terminal's window size and attributes. musl buffers by line if the size
/// request succeeds, so Hearsay fakes a success. Programs ask for the attributes to choose colours and
/// formats, so they get the true result. The exception is the first such request of Ruby or Perl, which
/// chooses their buffering, and is faked, too.
SyscallResult on_terminal(Syscall& call) {
  constexpr std::size_t kBytesOfAttributes = 36;
  const int descriptor = call.integer(0);
  const bool asks_for_size = call.integer(1) == TIOCGWINSZ;
  const auto decides_buffering = [&] {
    return asks_for_size ? is_needed_output(call, descriptor, false) &&
                               buffering_of(call.process) == Buffering::by_c_library
                         : is_needed_output(call, descriptor) &&
                               !std::exchange(call.process.has_asked_about_output, true) &&
                               buffering_of(call.process) == Buffering::by_attributes;
  };
  if (!is_of_assertions(call, descriptor) && !decides_buffering()) return SyscallResult::go_on();
  asks_for_size ? call.put(2, winsize{24, 80, 0, 0}) : call.put(2, std::array<char, kBytesOfAttributes>{});
  return SyscallResult::give(0);
}

SyscallFamily terminal_calls() {
  return {{HEARSAY_CALL(ioctl), on_terminal, {1, {kTerminalQueries.begin(), kTerminalQueries.end()}}}};
}

}  // namespace hearsay::host
