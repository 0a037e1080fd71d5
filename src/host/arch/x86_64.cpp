#if defined(__x86_64__)

#include <linux/audit.h>

#include <cstring>

#include "host/arch/processor.hpp"

// Replacement code for the vDSO, through which programs read the clock. `hearsay_look_at_day` is
// `gettimeofday(%rdi, %rsi)`, and `hearsay_look` is `clock_gettime(%edi, %rsi)`. Both read the virtual clock,
// and expect a `ClockData` (see processor.hpp) right after the code.
extern "C" const char hearsay_look_at_day[], hearsay_look[], hearsay_look_end[];
asm(R"(
  .pushsection .rodata
  .globl hearsay_look_at_day, hearsay_look, hearsay_look_end
hearsay_look_at_day:
  test %rsi, %rsi
  jz 5f
  movq $0, (%rsi)                        # the time zone
5:
  mov %rdi, %rsi
  xor %edi, %edi                         # CLOCK_REALTIME
  test %rsi, %rsi
  jz 6f
  call 7f
  mov 8(%rsi), %eax
  xor %edx, %edx
  mov $1000, %ecx
  div %ecx
  mov %rax, 8(%rsi)
6:
  xor %eax, %eax
  ret
hearsay_look:
7:
  mov $0xF3, %eax                        # a bit for each clock that shows time; others count computing
  cmp $7, %edi
  ja 4f
  bt %edi, %eax
  jnc 4f
1:
  mov hearsay_look_end(%rip), %rcx       # address
  mov hearsay_look_end + 8(%rip), %rax   # look
  lock xadd %rax, (%rcx)
  jc 3f
  add hearsay_look_end + 8(%rip), %rax
  shl $10, %rax                          # 64 - kClockBits
  shr $10, %rax
  mov $0x21, %ecx                        # a bit for each clock that shows the date
  bt %edi, %ecx
  jnc 2f
  add hearsay_look_end + 16(%rip), %rax  # date_of_boot
2:
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
3:
  mov $24, %eax                          # sched_yield
  syscall
  jmp 1b
4:
  mov $228, %eax                         # clock_gettime
  syscall
  ret
hearsay_look_end:
  .popsection
)");

namespace hearsay::host {
namespace {

/// Returns the machine code for `mov $number, %eax; syscall; ret`.
std::string code_of_call(char number) { return {'\xB8', number, 0, 0, 0, '\x0F', '\x05', '\xC3'}; }

}  // namespace

const Processor& processor() {
  static constexpr Processor kIt = {"x86_64", AUDIT_ARCH_X86_64, 7};
  return kIt;
}

std::string code_for_vdso(std::string_view function, std::uint64_t size, const ClockData& data) {
  if (function == "__vdso_time") return code_of_call('\xC9');
  // Fails with ENOSYS, so that programs use the `getrandom` system call, which Hearsay intercepts.
  if (function == "__vdso_getrandom")
    return {'\x48', '\xC7', '\xC0', '\xDA', '\xFF', '\xFF', '\xFF', '\xC3'};  // mov $-ENOSYS, %rax; ret
  const bool is_of_day = function == "__vdso_gettimeofday";
  if (function != "__vdso_clock_gettime" && !is_of_day) return "";
  const std::string look(is_of_day ? hearsay_look_at_day : hearsay_look, hearsay_look_end);
  if (size < look.size() + sizeof data) return code_of_call(is_of_day ? '\x60' : '\xE4');
  return look + std::string(reinterpret_cast<const char*>(&data), sizeof data);
}

/// Searches for the code of Go's `runtime.cputicks`, in which `rdtsc` or `rdtscp` is followed by `shl $32,
/// %rdx; add %rdx, %rax`.
std::optional<std::size_t> find_go_cycle_counter(std::string_view code) {
  for (const std::string read_cycles : {"\x0F\x01\xF9", "\x0F\x31"})
    if (const std::size_t at = code.find(read_cycles + "\x48\xC1\xE2\x20\x48\x01\xD0");
        at != std::string::npos)
      return at + read_cycles.size();
  return {};
}

std::string cycle_counter_patch(std::uint32_t number) {
  std::string code = "\x48\xC7\xC0    ";  // mov $number, %rax
  std::memcpy(code.data() + 3, &number, sizeof number);
  return code;
}

/// On x86-64, the signal trampoline is in the C library, whose unwind tables describe it. So libdw needs no
/// help.
std::optional<Registers> saved_for_signal(std::uint64_t, std::uint64_t,
                                          const std::function<std::uint64_t(std::uint64_t)>&) {
  return {};
}

}  // namespace hearsay::host

#endif
