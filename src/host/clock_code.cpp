#include "host/clock_code.hpp"

#include <elf.h>
#include <sys/auxv.h>

#include <string_view>

#include "host/virtual_clock.hpp"

// gettimeofday(%rdi, %rsi), and clock_gettime(%edi, %rsi). After the code comes what `Data` has.
extern "C" const char hearsay_look_at_day[], hearsay_look[], hearsay_look_end[];
#if defined(__x86_64__)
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
#else
const char hearsay_look_at_day[1] = {}, hearsay_look[1] = {}, hearsay_look_end[1] = {};
#endif

namespace hearsay::host {
namespace {

struct Data {
  std::uint64_t address;
  std::uint64_t look = (std::uint64_t{1} << kClockBits) + kToReadClock;
  std::int64_t date_of_boot = 0;
};

/// mov $number, %eax; syscall; ret
std::string call(char number) { return {'\xB8', number, 0, 0, 0, '\x0F', '\x05', '\xC3'}; }

/// The new code for a function. Empty: the function stays as it is. `size`: how many bytes the old code has.
std::string code_of(std::string_view function, std::uint64_t size, const Data& data) {
  if (function == "__vdso_time") return call('\xC9');
  if (function == "__vdso_getrandom")  // fails, so that programs use the system call
    return {'\x48', '\xC7', '\xC0', '\xDA', '\xFF', '\xFF', '\xFF', '\xC3'};  // mov $-ENOSYS, %rax; ret
  const bool is_of_day = function == "__vdso_gettimeofday";
  if (function != "__vdso_clock_gettime" && !is_of_day) return "";
  const std::string look(is_of_day ? hearsay_look_at_day : hearsay_look, hearsay_look_end);
  if (size < look.size() + sizeof data) return call(is_of_day ? '\x60' : '\xE4');
  return look + std::string(reinterpret_cast<const char*>(&data), sizeof data);
}

}  // namespace

/// The vDSO is the same in all programs, so the functions are looked up in this one.
std::vector<Replacement> clock_code(std::uint64_t address, std::int64_t date_of_boot) {
  std::vector<Replacement> all;
  // The kernel gives the address as a number. NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto* start = reinterpret_cast<const char*>(getauxval(AT_SYSINFO_EHDR));
  if (start == nullptr) return all;
  const auto* header = reinterpret_cast<const Elf64_Ehdr*>(start);
  const auto* sections = reinterpret_cast<const Elf64_Shdr*>(start + header->e_shoff);
  for (int section = 0; section < header->e_shnum; ++section) {
    const Elf64_Shdr& table = sections[section];
    if (table.sh_type != SHT_DYNSYM) continue;
    const char* names = start + sections[table.sh_link].sh_offset;
    const auto* symbols = reinterpret_cast<const Elf64_Sym*>(start + table.sh_offset);
    for (std::size_t i = 0; i < table.sh_size / sizeof(Elf64_Sym); ++i) {
      const std::string code = code_of(names + symbols[i].st_name, symbols[i].st_size,
                                       {.address = address, .date_of_boot = date_of_boot});
      if (!code.empty()) all.push_back({symbols[i].st_value, code});
    }
  }
  return all;
}

}  // namespace hearsay::host
