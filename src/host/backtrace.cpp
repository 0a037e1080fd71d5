#include "host/backtrace.hpp"

#include <cxxabi.h>
#include <elfutils/libdwfl.h>
#include <elfutils/version.h>
#include <fmt/format.h>
#include <sys/ptrace.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "host/arch/processor.hpp"

namespace hearsay::host {
namespace {

/// Demangles a symbol in Rust's v0 scheme: returns its identifiers joined by "::". The first is the crate.
std::string path_of_rust(std::string_view symbol) {
  constexpr const char* kDigits = "0123456789";
  std::string path;
  for (std::size_t at = 2; at < symbol.size() && symbol[at] != '.';) {
    const char tag = symbol[at];
    if (tag < '0' || tag > '9') {
      // Skip a tag. A namespace tag (N) is followed by one letter. A hash, a back reference, a lifetime and a
      // constant (s, B, L, K) end with '_'.
      const bool has_number = std::string_view("sBLK").contains(tag);
      at = tag == 'N' ? at + 2 : (has_number ? std::min(symbol.find('_', at), symbol.size()) : at) + 1;
      continue;
    }
    const std::size_t length = tag == '0' ? 0 : std::strtoul(symbol.data() + at, nullptr, 10);
    at = tag == '0' ? at + 1 : std::min(symbol.find_first_not_of(kDigits, at), symbol.size());
    if (symbol.substr(at).starts_with('_')) ++at;
    if (length > symbol.size() - at) break;
    if (length > 0) path.append(path.empty() ? "" : "::").append(symbol.substr(at, length));
    at += length;
  }
  return path;
}

std::string demangled(const char* name) {
  if (const std::string_view symbol = name; symbol.starts_with("_RN") || symbol.starts_with("_RIN"))
    return path_of_rust(symbol);
  const std::unique_ptr<char, void (*)(void*)> plain(abi::__cxa_demangle(name, nullptr, nullptr, nullptr),
                                                     std::free);
  return plain && std::string_view(name).starts_with("_Z") ? plain.get() : name;
}

Frame frame_at(Dwfl* session, Dwarf_Addr address) {
  Dwfl_Module* const module = dwfl_addrmodule(session, address);
  if (module == nullptr) return {.offset = address};
  Dwarf_Addr base = 0;
  Frame frame = {.file =
                     dwfl_module_info(module, nullptr, &base, nullptr, nullptr, nullptr, nullptr, nullptr)};
  frame.offset = address - base;
  if (const char* const name = dwfl_module_addrname(module, address)) frame.function = demangled(name);
  int number = 0;
  if (Dwfl_Line* const line = dwfl_module_getsrc(module, address))
    if (const char* const source = dwfl_lineinfo(line, nullptr, &number, nullptr, nullptr, nullptr))
      frame.source = fmt::format("{}:{}", std::filesystem::path(source).filename().string(), number);
  return frame;
}

/// The thread that is being unwound. It is thread-local state because libdw passes no user argument to
/// `find_elf_of_process`.
pid_t& unwound_thread() {
  static thread_local pid_t thread = 0;
  return thread;
}

using DwflSession = std::unique_ptr<Dwfl, void (*)(Dwfl*)>;

/// The libdw callback that opens a mapped file. It goes through /proc/PID/root, since the process may have
/// another root directory than Hearsay.
int find_elf_of_process(Dwfl_Module* module, void** data, const char* name, Dwarf_Addr base, char** file,
                        Elf** elf) {
  const std::string path = *name == '/' ? fmt::format("/proc/{}/root{}", unwound_thread(), name) : name;
  return dwfl_linux_proc_find_elf(module, data, path.c_str(), base, file, elf);
}

/// Returns a libdw session that knows the files mapped by the process of `thread`. Returns null if they
/// cannot be read.
DwflSession session_of(pid_t thread) {
  unwound_thread() = thread;
  static const Dwfl_Callbacks callbacks = {find_elf_of_process, dwfl_build_id_find_debuginfo, nullptr,
                                           nullptr};
  DwflSession session(dwfl_begin(&callbacks), dwfl_end);
  if (session && (dwfl_linux_proc_report(session.get(), thread) != 0 ||
                  dwfl_report_end(session.get(), nullptr, nullptr) != 0))
    session.reset();
  return session;
}

std::optional<std::uint64_t> word_at(pid_t thread, std::uint64_t address) {
  errno = 0;
  const long word = ptrace(PTRACE_PEEKDATA, thread, address, 0);
  return errno == 0 ? std::optional(static_cast<std::uint64_t>(word)) : std::nullopt;
}

/// The state of one stack unwind. Unwinding stops at a signal frame that libdw cannot pass, and
/// `continue_unwind` continues it.
struct Walk {
  pid_t thread;
  Backtrace backtrace = {};
  std::optional<Registers> interrupted = {};  // The registers saved in that signal frame.
};

int add_frame(Dwfl_Frame* frame, void* to) {
  auto& walk = *static_cast<Walk*>(to);
  Dwarf_Addr address = 0;
  // If false, `address` is a return address, which may belong to the next source line.
  bool is_exact = false;
  if (!dwfl_frame_pc(frame, &address, &is_exact)) return DWARF_CB_ABORT;
  walk.backtrace.push_back(address - (is_exact ? 0 : 1));
  if (walk.backtrace.size() == kMaxFrames) return DWARF_CB_ABORT;
#if _ELFUTILS_PREREQ(0, 188)  // Older releases of elfutils cannot read the registers of a frame.
  if (Dwarf_Word top = 0; dwfl_frame_reg(frame, processor().stack_pointer, &top) == 0)
    walk.interrupted = saved_for_signal(
        address, top, [&](std::uint64_t at) { return word_at(walk.thread, at).value_or(0); });
#endif
  return walk.interrupted ? DWARF_CB_ABORT : DWARF_CB_OK;
}

/// Continues unwinding from the `registers` that a signal interrupted, up to the next signal frame.
void continue_unwind(Walk& walk, Registers registers) {
  struct Start {
    pid_t thread;
    Registers registers;
  } start = {walk.thread, std::move(registers)};
  Dwfl_Thread_Callbacks callbacks = {};
  callbacks.next_thread = [](Dwfl*, void* from, void** of_thread) {
    return std::exchange(*of_thread, from) == nullptr ? static_cast<Start*>(from)->thread : 0;
  };
  callbacks.memory_read = [](Dwfl*, Dwarf_Addr address, Dwarf_Word* to, void* from) {
    const std::optional<std::uint64_t> word = word_at(static_cast<Start*>(from)->thread, address);
    *to = word.value_or(0);
    return word.has_value();
  };
  callbacks.set_initial_registers = [](Dwfl_Thread* thread, void* from) {
    const auto& [numbered, program_counter] = static_cast<Start*>(from)->registers;
    dwfl_thread_state_register_pc(thread, program_counter);
    return dwfl_thread_state_registers(thread, 0, static_cast<unsigned>(numbered.size()), numbered.data());
  };
  if (const DwflSession session = session_of(walk.thread);
      session && dwfl_attach_state(session.get(), nullptr, walk.thread, &callbacks, &start))
    dwfl_getthread_frames(session.get(), walk.thread, add_frame, &walk);
}

}  // namespace

Backtrace backtrace_of(pid_t thread) {
  Walk walk = {thread};
  if (const DwflSession session = session_of(thread);
      session && dwfl_linux_proc_attach(session.get(), thread, true) == 0)
    dwfl_getthread_frames(session.get(), thread, add_frame, &walk);
  while (std::optional<Registers> registers = std::exchange(walk.interrupted, {}))
    continue_unwind(walk, std::move(*registers));
  return std::move(walk.backtrace);
}

std::vector<Frame> frames_of(pid_t thread, const Backtrace& backtrace) {
  std::vector<Frame> frames;
  if (const DwflSession session = session_of(thread))
    for (const std::uint64_t address : backtrace) frames.push_back(frame_at(session.get(), address));
  return frames;
}

}  // namespace hearsay::host
