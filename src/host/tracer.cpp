#include "host/tracer.hpp"

#include <cxxabi.h>
#include <elfutils/libdwfl.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string_view>
#include <utility>

#include "host/proc.hpp"

namespace hearsay::host {
namespace {

std::string demangled(const char* name) {
  const std::unique_ptr<char, void (*)(void*)> plain(abi::__cxa_demangle(name, nullptr, nullptr, nullptr),
                                                     std::free);
  return plain && std::string_view(name).starts_with("_Z") ? plain.get() : name;
}

/// "clusterCron at cluster.c:4711 (redis-server)". Without a symbol, it has the offset in the file.
std::string frame_at(Dwfl* session, Dwarf_Addr address) {
  Dwfl_Module* const module = dwfl_addrmodule(session, address);
  if (module == nullptr) return fmt::format("{:#x}", address);
  Dwarf_Addr base = 0;
  const std::filesystem::path file =
      dwfl_module_info(module, nullptr, &base, nullptr, nullptr, nullptr, nullptr, nullptr);
  const char* const name = dwfl_module_addrname(module, address);
  std::string text = name == nullptr ? fmt::format("+{:#x}", address - base) : demangled(name);
  int number = 0;
  if (Dwfl_Line* const line = dwfl_module_getsrc(module, address))
    if (const char* const source = dwfl_lineinfo(line, nullptr, &number, nullptr, nullptr, nullptr))
      text += fmt::format(" at {}:{}", std::filesystem::path(source).filename().string(), number);
  return fmt::format("{} ({})", text, file.filename().string());
}

/// The thread must be stopped. Symbols come only from files of this machine.
std::vector<std::string> stack_of(pid_t thread) {
  static const Dwfl_Callbacks callbacks = {dwfl_linux_proc_find_elf, dwfl_build_id_find_debuginfo, nullptr,
                                           nullptr};
  const std::unique_ptr<Dwfl, void (*)(Dwfl*)> session(dwfl_begin(&callbacks), dwfl_end);
  const pid_t process = status_of(thread).process;
  std::vector<std::string> frames;
  if (!session || dwfl_linux_proc_report(session.get(), process) != 0 ||
      dwfl_report_end(session.get(), nullptr, nullptr) != 0 ||
      dwfl_linux_proc_attach(session.get(), process, true) != 0)
    return frames;
  const auto add = [](Dwfl_Frame* frame, void* to) -> int {
    constexpr std::size_t kMostFrames = 64;
    auto& all = *static_cast<std::vector<std::string>*>(to);
    Dwarf_Addr address = 0;
    bool is_exact = false;  // else it is a return address, which may lie in the next line
    if (!dwfl_frame_pc(frame, &address, &is_exact)) return DWARF_CB_ABORT;
    all.push_back(frame_at(dwfl_thread_dwfl(dwfl_frame_thread(frame)), address - (is_exact ? 0 : 1)));
    return all.size() < kMostFrames ? DWARF_CB_OK : DWARF_CB_ABORT;
  };
  dwfl_getthread_frames(session.get(), thread, add, &frames);
  return frames;
}

}  // namespace

Tracer::Tracer(const std::vector<pid_t>& threads, pid_t child)
    : child_(child), threads_(threads.begin(), threads.end()), tracer_([this] { follow(); }) {
  attached_.get_future().wait();
}

std::vector<std::string> Tracer::finish(pid_t spinning, std::function<void()> release) {
  release_ = std::move(release);
  spinning_ = spinning;
  is_over_ = true;
  if (tracer_.joinable()) tracer_.join();
  return stack_;
}

/// A thread that sleeps deeply in the kernel does not stop when it is interrupted. So the wait has an end.
void Tracer::follow() {
  constexpr useconds_t kPause = 200;
  constexpr int kPausesForStop = 5'000;
  std::erase_if(threads_, [](pid_t thread) {
    return ptrace(PTRACE_SEIZE, thread, 0, PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK) !=
           0;
  });
  attached_.set_value();
  for (int pauses = 0; pauses < kPausesForStop; pauses += has_interrupted_ ? 1 : 0, usleep(kPause)) {
    if (is_over_ && !std::exchange(has_interrupted_, true)) {
      if (spinning_ == 0 || ptrace(PTRACE_INTERRUPT, spinning_.load(), 0, 0) != 0) return;
      release_();
    }
    for (const pid_t thread : std::set(threads_))
      if (serve(thread)) return;
  }
}

/// Returns true when it has taken the stack.
bool Tracer::serve(pid_t thread) {
  siginfo_t news = {};
  if (waitid(P_PID, static_cast<id_t>(thread), &news, WSTOPPED | WEXITED | WNOHANG | WNOWAIT | __WALL) != 0)
    threads_.erase(thread);
  if (news.si_pid == 0) return false;
  if (news.si_code != CLD_TRAPPED && news.si_code != CLD_STOPPED) {
    if (thread != child_) waitpid(thread, nullptr, __WALL);
    threads_.erase(thread);
    return false;
  }
  const int event = news.si_status >> 8;
  const long signal = event == 0 ? news.si_status : 0;
  if (unsigned long born = 0;
      event != 0 && event != PTRACE_EVENT_STOP && ptrace(PTRACE_GETEVENTMSG, thread, 0, &born) == 0)
    threads_.insert(static_cast<pid_t>(born));
  const bool is_wanted =
      std::ranges::count(kFatalSignals, signal) > 0 || (has_interrupted_ && thread == spinning_);
  if (is_wanted) stack_ = stack_of(thread);
  ptrace(is_wanted ? PTRACE_DETACH : PTRACE_CONT, thread, 0, signal);
  return is_wanted;
}

}  // namespace hearsay::host
