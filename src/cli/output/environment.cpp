#include "cli/output/environment.hpp"

#include <fmt/format.h>
#include <xxhash.h>

#include <fstream>

#include "base/inherited_variables.hpp"
#include "base/unicode.hpp"
#include "cli/print.hpp"

namespace hearsay::cli {

constexpr std::string_view kPrefix = "inherited ";  // A digest without it covers other variables.

std::string digest_of_environment() {
  std::uint64_t digest = 0;
  for (const std::string& variable : inherited_variables("", {}))
    digest = XXH3_64bits_withSeed(variable.data(), variable.size(), digest);
  return fmt::format("{}{:016x}\n", kPrefix, digest);
}

void warn_of_other_environment(const std::filesystem::path& scenario) {
  std::string kept;
  if (scenario.filename() != "scenario.toml" ||
      !std::getline(std::ifstream(scenario.parent_path() / kEnvironmentFile), kept))
    return;
  if (kept.starts_with(kPrefix) && digest_of_environment() != kept + '\n')
    print_notice(
        fmt::format("{}: a variable that nodes inherit, such as PATH, differs from that of the kept run. So "
                    "this run may differ, too\n",
                    printable(scenario.string())));
}

}  // namespace hearsay::cli
