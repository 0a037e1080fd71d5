#include "host/clock_code.hpp"

#include <elf.h>
#include <sys/auxv.h>

#include "host/arch/processor.hpp"

namespace hearsay::host {

/// Finds the functions to patch in the symbol table of Hearsay's own vDSO. The vDSO is the same in all
/// processes, so their offsets also apply to a node's process.
std::vector<VdsoPatch> clock_code(std::uint64_t address, std::int64_t date_of_boot, std::int64_t to_read) {
  std::vector<VdsoPatch> all;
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
      const std::string code = code_for_vdso(
          names + symbols[i].st_name, symbols[i].st_size,
          {address, (std::uint64_t{1} << kClockBits) + static_cast<std::uint64_t>(to_read), date_of_boot});
      if (!code.empty()) all.push_back({symbols[i].st_value, code});
    }
  }
  return all;
}

}  // namespace hearsay::host
