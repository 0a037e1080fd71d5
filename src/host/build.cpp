#include "host/build.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "host/elf_file.hpp"

namespace hearsay::host {

std::string program_of(pid_t process) {
  std::error_code error;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process), error);
}

/// Recognizes a sanitizer or a race detector by Go's build information or by its dynamic symbols. A
/// statically linked sanitizer may leave no symbol, but it initializes itself from .preinit_array. So a
/// program with that section is never reported as `plain_c`, that is, as C without a sanitizer.
SanitizerBuild build_of(pid_t process) {
  const ElfFile file(process);
  const auto has_any = [&file](std::string_view section, std::initializer_list<std::string_view> words) {
    const std::string text = file.contents(section);
    return std::ranges::any_of(words, [&](std::string_view word) { return text.contains(word); });
  };
  if (has_any(".go.buildinfo", {"-race=true", "-asan=true", "-msan=true"}) ||
      has_any(".dynstr", {"__asan_init", "__tsan_init", "__msan_init", "__ubsan_handle_"}))
    return SanitizerBuild::with_detector;
  if (file.section(".go.buildinfo") != nullptr)
    return has_any(".go.buildinfo", {"-compiler="}) ? SanitizerBuild::plain_go : SanitizerBuild::other;
  const bool is_c = file.section(".dynstr") != nullptr && file.section(".preinit_array") == nullptr &&
                    !has_any(".comment", {"rustc"});
  return is_c ? SanitizerBuild::plain_c : SanitizerBuild::other;
}

}  // namespace hearsay::host
