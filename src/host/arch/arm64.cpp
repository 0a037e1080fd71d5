#if defined(__aarch64__)

#include <linux/audit.h>
#include <ucontext.h>

#include <csignal>
#include <cstddef>

#include "host/arch/processor.hpp"

// Replacement code for the vDSO, through which programs read the clock. `hearsay_look_at_day` is
// `gettimeofday(x0, x1)`, and `hearsay_look` is `clock_gettime(w0, x1)`. Both read the virtual clock, and
// expect a `ClockData` (see processor.hpp) right after the code. The other three are stubs of 16 bytes that
// make the system call or return ENOSYS. Each function begins with `bti c`, since the vDSO may be protected
// by branch target identification.
extern "C" const char hearsay_look_at_day[], hearsay_look[], hearsay_look_end[];
extern "C" const char hearsay_call_for_day[], hearsay_call_for_clock[], hearsay_refuse[];
asm(R"(
  .pushsection .rodata
  .balign 4
  .globl hearsay_look_at_day, hearsay_look, hearsay_look_end
  .globl hearsay_call_for_day, hearsay_call_for_clock, hearsay_refuse
hearsay_call_for_day:
  hint 34
  mov x8, 169
  svc 0
  ret
hearsay_call_for_clock:
  hint 34
  mov x8, 113
  svc 0
  ret
hearsay_refuse:
  hint 34
  mov x0, -38                  // ENOSYS
  ret
  nop
hearsay_look_at_day:
  hint 34
  cbz x1, 5f
  str xzr, [x1]                // the time zone
5:
  mov x1, x0
  mov x0, 0                    // CLOCK_REALTIME
  mov x7, 1000                 // the nanoseconds of one unit
  cbnz x1, 1f
  ret
hearsay_look:
  hint 34
  mov x7, 1
  mov w2, 0xF3                 // a bit for each clock that shows time; others count computing
  lsr w2, w2, w0
  cmp w0, 7
  b.hi 4f
  tbz w2, 0, 4f
1:
  adr x6, 7f
  ldp x2, x3, [x6]             // address, look
2:
  ldaxr x4, [x2]
  adds x4, x4, x3
  stlxr w5, x4, [x2]
  cbnz w5, 2b
  b.cs 3f
  and x4, x4, (1 << 54) - 1    // kClockBits
  mov w2, 0x21                 // a bit for each clock that shows the date
  lsr w2, w2, w0
  tbz w2, 0, 6f
  ldr x3, [x6, 16]             // date_of_boot
  add x4, x4, x3
6:
  mov w3, 0xCA00
  movk w3, 0x3B9A, lsl 16      // 1,000,000,000
  udiv x5, x4, x3
  msub x4, x5, x3, x4
  udiv x4, x4, x7
  stp x5, x4, [x1]
  mov x0, 0
  ret
3:
  mov x6, x0
  mov x8, 124                  // sched_yield
  svc 0
  mov x0, x6
  b 1b
4:
  mov x8, 113                  // clock_gettime
  svc 0
  ret
hearsay_look_end:
7:
  .popsection
)");

namespace hearsay::host {

const Processor& processor() {
  static constexpr Processor kIt = {"aarch64", AUDIT_ARCH_AARCH64, 31};
  return kIt;
}

std::string code_for_vdso(std::string_view function, std::uint64_t size, const ClockData& data) {
  constexpr std::size_t kShort = 16;
  // Fails with ENOSYS, so that programs use the `getrandom` system call, which Hearsay intercepts.
  if (function == "__kernel_getrandom") return {hearsay_refuse, kShort};
  const bool is_of_day = function == "__kernel_gettimeofday";
  if (function != "__kernel_clock_gettime" && !is_of_day) return "";
  const std::string look(is_of_day ? hearsay_look_at_day : hearsay_look, hearsay_look_end);
  if (size < look.size() + sizeof data)
    return {is_of_day ? hearsay_call_for_day : hearsay_call_for_clock, kShort};
  return look + std::string(reinterpret_cast<const char*>(&data), sizeof data);
}

/// On arm64, Go reads the clock instead of a cycle counter, so there is nothing to patch.
std::optional<std::size_t> find_go_cycle_counter(std::string_view) { return {}; }
std::string cycle_counter_patch(std::uint32_t) { return ""; }

/// On arm64, a signal handler returns to a trampoline in the vDSO, which has no unwind tables. In that frame,
/// the stack holds a `siginfo_t` followed by a `ucontext_t`.
std::optional<Registers> saved_for_signal(std::uint64_t program_counter, std::uint64_t stack_pointer,
                                          const std::function<std::uint64_t(std::uint64_t)>& word_at) {
  constexpr std::uint64_t kReturnFromSignal = 0xD4000001'D2801168;  // mov x8, 139; svc 0
  if (word_at(program_counter) != kReturnFromSignal) return {};
  const std::uint64_t context = stack_pointer + sizeof(siginfo_t) + offsetof(ucontext_t, uc_mcontext);
  Registers saved = {{}, word_at(context + offsetof(mcontext_t, pc))};
  for (std::size_t at = offsetof(mcontext_t, regs); at <= offsetof(mcontext_t, sp);
       at += sizeof(std::uint64_t))
    saved.numbered.push_back(word_at(context + at));
  return saved;
}

}  // namespace hearsay::host

#endif
