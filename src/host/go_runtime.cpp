#include "host/go_runtime.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>

#include "host/arch/processor.hpp"
#include "host/elf_file.hpp"
#include "host/machine.hpp"

namespace hearsay::host {
namespace {

/// What the host needs to know about an executable that may be a Go program.
struct GoProgram {
  bool is_go = false;
  // The offset from the entry point to the cycle counter code. 0 if no patch is needed.
  std::int64_t cycles = 0;
};

/// Finds out whether `file` is a Go program. For Go before 1.22, it also locates the code that reads the
/// CPU's cycle counter, which Hearsay patches to make runs reproducible. Searching the first megabyte of
/// .text is enough, since the runtime comes first there.
GoProgram read_go_program(const ElfFile& file) {
  const Elf64_Shdr* const text = file.section(".text");
  if (file.section(".go.buildinfo") == nullptr || text == nullptr) return {};
  const std::string about = file.contents(".go.buildinfo");
  const std::size_t version = about.find("go1.");  // Before Go 1.18, the version is stored elsewhere.
  if (version != std::string::npos && std::strtol(about.c_str() + version + 4, nullptr, 10) >= 22)
    return {.is_go = true};
  const std::optional<std::size_t> at = find_go_cycle_counter(file.contents(".text"));
  return {true, at ? static_cast<std::int64_t>(text->sh_addr + *at - file.entry()) : 0};
}

bool oversleeps(const Thread& thread) {
  return thread.state == Thread::State::waiting && thread.wait.requested_until < thread.wait.until;
}

}  // namespace

int processors_of_go(const Machine& machine) {
  return machine.defers_signals && machine.network == nullptr ? 3 : 1;
}

bool prepare_go(Process& process, std::uint64_t entry) {
  const GoProgram program = read_once<GoProgram, read_go_program>(process.id());
  if (program.cycles == 0) return program.is_go;
  const std::string code = cycle_counter_patch(process.draw()[0] >> 1);
  process.write(entry + static_cast<std::uint64_t>(program.cycles), code.data(), code.size());
  return true;
}

bool runs_go(pid_t process) { return read_once<GoProgram, read_go_program>(process).is_go; }

bool is_panic_of_go(pid_t thread, int status) {
  return WIFEXITED(status) && WEXITSTATUS(status) == 2 && runs_go(thread);
}

void let_sysmon_oversleep(const Machine& machine, Thread& thread, Nanos span, SyscallWait& wait) {
  // Identifies sysmon, Go's monitor thread: no other runtime thread sleeps for exactly 20 µs.
  constexpr Nanos kFirstSleep = 20'000;
  const Nanos long_sleep = processors_of_go(machine) == 1 ? kNanosInSecond : 250 * kNanosInMillisecond;
  thread.is_sysmon |= thread.process->is_go && span == kFirstSleep;
  if (!thread.is_sysmon) return;
  wait.is_parked = true;
  if (thread.process->needs_sysmon || !machine.defers_signals) return;
  wait.requested_until = wait.until;
  wait.until = later(wait.until, long_sleep);
}

/// Sysmon, Go's monitor thread, takes logical processors back from threads that block in system calls.
/// Hearsay extends its sleeps to save work. This ends the extension if blocked threads may hold all
/// processors. It assumes at most two, since Go may limit itself to two under a container's CPU quota.
void wake_needed_sysmons(Machine& machine) {
  // An awake sysmon takes a processor back after 10 to 20 ms. A thread that has blocked for longer has none.
  constexpr Nanos kTimeToRetake = 50 * kNanosInMillisecond;
  for (const auto& sysmon : machine.threads) {
    if (!oversleeps(*sysmon)) continue;
    const auto keeps_processor = [&](const auto& thread) {
      return thread->process == sysmon->process &&
             !(thread->state == Thread::State::waiting &&
               (thread->wait.is_parked || machine.now - thread->blocked_at > kTimeToRetake));
    };
    if (std::ranges::count_if(machine.threads, keeps_processor) >= std::min(processors_of_go(machine), 2))
      sysmon->wait.until = std::max(sysmon->wait.requested_until, machine.now + 1);
  }
}

bool wake_all_sysmons(Machine& machine) {
  for (const auto& thread : machine.threads)
    if (oversleeps(*thread)) thread->wait.until = std::max(thread->wait.requested_until, machine.now + 1);
  return std::ranges::any_of(machine.threads, &Thread::is_sysmon);
}

Process* overslept(const Machine& machine) {
  // With a single processor, Hearsay cannot have overestimated how many processors Go uses.
  if (processors_of_go(machine) == 1) return nullptr;
  for (const auto& thread : machine.threads)
    if (oversleeps(*thread) && thread->wait.until <= machine.now) return thread->process;
  return nullptr;
}

}  // namespace hearsay::host
