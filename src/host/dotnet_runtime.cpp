#include "host/dotnet_runtime.hpp"

#include <elf.h>

#include <array>
#include <string>
#include <string_view>

#include "host/elf_file.hpp"
#include "host/proc.hpp"
#include "host/process.hpp"

namespace hearsay::host {
namespace {

/// Recognizes two kinds of .NET executable. A launcher is small, and contains the name of the function that
/// starts the runtime. A self-contained program exports a symbol for debuggers.
bool is_of_dotnet(const ElfFile& file) {
  constexpr std::uint64_t kMaxOfLauncher = 64 << 10;
  const Elf64_Shdr* const texts = file.section(".rodata");
  return (texts != nullptr && texts->sh_size < kMaxOfLauncher &&
          file.contents(".rodata").contains("hostfxr_main")) ||
         file.contents(".dynstr").contains("DotNetRuntime");
}

/// Returns the address of the process's initial `envp` array. A null pointer ends the array, and the
/// auxiliary vector follows it.
std::uint64_t start_of_environment(const Process& process) {
  const std::uint64_t stack = start_of_stack(process.id());
  return stack + (process.at<std::uint64_t>(stack) + 2) * sizeof(std::uint64_t);
}

}  // namespace

bool runs_dotnet(pid_t process) { return read_once<bool, is_of_dotnet>(process); }

/// Appends two variables to the environment, in place in the process's memory. The `envp` array grows by two
/// pointers, which overwrite the first entry of the auxiliary vector that follows it. That entry is moved
/// over AT_FLAGS, which is always 0. The new strings overwrite the section headers of the vDSO, which no
/// program reads.
void prepare_dotnet(Process& process, std::uint64_t vdso) {
  using namespace std::string_view_literals;
  constexpr std::string_view kVariables =
      "DOTNET_EnableDiagnostics=0\0DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0\0"sv;
  const std::uint64_t start = start_of_environment(process);
  std::uint64_t end = start;
  while (process.at<std::uint64_t>(end) != 0) end += sizeof(std::uint64_t);
  const std::uint64_t first = end + sizeof(std::uint64_t);
  std::uint64_t flags = first;
  for (std::uint64_t type = 0; (type = process.at<std::uint64_t>(flags)) != AT_FLAGS;
       flags += sizeof(Elf64_auxv_t))
    if (type == AT_NULL) return;
  const std::uint64_t texts = vdso + process.at<Elf64_Ehdr>(vdso).e_shoff;
  if (vdso == 0 || !process.write(texts, kVariables.data(), kVariables.size())) return;
  for (std::uint64_t each = start; each != end; each += sizeof(std::uint64_t))
    if (process.text_at(process.at<std::uint64_t>(each)).starts_with("DOTNET_EnableDiagnostics="))
      process.put(each, texts);
  process.put(flags, process.at<Elf64_auxv_t>(first));
  process.put(end, std::array<std::uint64_t, 3>{texts, texts + kVariables.find('\0') + 1, 0});
}

}  // namespace hearsay::host
