#include "cli/output/environment.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <fstream>
#include <set>
#include <string_view>

#include "base/unicode.hpp"
#include "cli/print.hpp"

namespace hearsay::cli {

std::string digest_of_environment() {
  // The shell changes these with each command.
  constexpr std::array<std::string_view, 4> kOfShell = {"_", "OLDPWD", "PWD", "SHLVL"};
  std::set<std::string_view> variables;
  for (char** each = environ; *each != nullptr; ++each)
    if (const std::string_view variable = *each;
        std::ranges::count(kOfShell, variable.substr(0, variable.find('='))) == 0)
      variables.insert(variable);
  std::uint64_t digest = 0;
  for (const std::string_view variable : variables)
    digest = XXH3_64bits_withSeed(variable.data(), variable.size(), digest);
  return fmt::format("{:016x}\n", digest);
}

void warn_of_other_environment(const std::filesystem::path& scenario) {
  std::string kept;
  if (scenario.filename() != "scenario.toml" ||
      !std::getline(std::ifstream(scenario.parent_path() / kEnvironmentFile), kept))
    return;
  if (!digest_of_environment().starts_with(kept.substr(0, 16)))
    print_notice(
        fmt::format("{}: the environment variables differ from those of the kept run. Nodes inherit them, so "
                    "this run may differ, too\n",
                    printable(scenario.string())));
}

}  // namespace hearsay::cli
