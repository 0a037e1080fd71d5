#include "programs/host/backtrace.hpp"

#include <cxxabi.h>
#include <elfutils/libdwfl.h>
#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>

namespace hearsay::host {
namespace {

std::string demangled(const char* name) {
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

using DwflSession = std::unique_ptr<Dwfl, void (*)(Dwfl*)>;

/// Knows the files that the process of a thread has mapped. Null if they cannot be read.
DwflSession session_of(pid_t thread) {
  static const Dwfl_Callbacks callbacks = {dwfl_linux_proc_find_elf, dwfl_build_id_find_debuginfo, nullptr,
                                           nullptr};
  DwflSession session(dwfl_begin(&callbacks), dwfl_end);
  if (session && (dwfl_linux_proc_report(session.get(), thread) != 0 ||
                  dwfl_report_end(session.get(), nullptr, nullptr) != 0))
    session.reset();
  return session;
}

}  // namespace

Backtrace backtrace_of(pid_t thread) {
  const DwflSession session = session_of(thread);
  Backtrace backtrace;
  if (!session || dwfl_linux_proc_attach(session.get(), thread, true) != 0) return backtrace;
  const auto add = [](Dwfl_Frame* frame, void* to) -> int {
    auto& all = *static_cast<Backtrace*>(to);
    Dwarf_Addr address = 0;
    bool is_exact = false;  // else it is a return address, which may lie in the next line
    if (!dwfl_frame_pc(frame, &address, &is_exact)) return DWARF_CB_ABORT;
    all.push_back(address - (is_exact ? 0 : 1));
    return all.size() < kMostFrames ? DWARF_CB_OK : DWARF_CB_ABORT;
  };
  dwfl_getthread_frames(session.get(), thread, add, &backtrace);
  return backtrace;
}

std::vector<Frame> frames_of(pid_t thread, const Backtrace& backtrace) {
  std::vector<Frame> frames;
  if (const DwflSession session = session_of(thread))
    for (const std::uint64_t address : backtrace) frames.push_back(frame_at(session.get(), address));
  return frames;
}

}  // namespace hearsay::host
