#include "cli/output/environment.hpp"

#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <vector>

#include "base/digest.hpp"
#include "base/inherited_variables.hpp"
#include "base/read_file.hpp"
#include "base/unicode.hpp"
#include "cli/print.hpp"
#include "host/used_files.hpp"
#include "scenario/secrets.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

namespace {

// The start of a `kEnvironmentFile`. A file without this prefix has an older format, and is ignored.
constexpr std::string_view kPrefix = "inherited ";
constexpr std::string_view kHeadingOfNames = "named";

std::string hash_of_usual_variables() {
  std::uint64_t digest = 0;
  for (const std::string& variable : inherited_variables("", {}))
    digest = XXH3_64bits_withSeed(variable.data(), variable.size(), digest);
  return fmt::format("{}{:016x}", kPrefix, digest);
}

/// Returns, by name, the hash of each environment variable that the scenario passes to its nodes besides
/// those that nodes always inherit. A secret gets no hash, since that would allow guessing the password
/// offline.
std::map<std::string, std::string> named_variables(const std::string& toml) {
  const scenario::Table tree = scenario::parse_toml(toml, "");
  const scenario::Node& passed = tree["nodes"]["pass_env"];
  std::vector<std::string> names = {passed.text()};
  for (const scenario::Node& each : passed.array()) names.push_back(each.text());
  const std::vector<std::string> usual = inherited_variables("", {});
  std::map<std::string, std::string> all;
  for (const std::string& variable : inherited_variables(scenario::to_toml(tree), names)) {
    const std::string name = variable.substr(0, variable.find('='));
    const std::string value = variable.substr(std::min(name.size() + 1, variable.size()));
    if (!std::ranges::contains(usual, variable))
      all[name] = scenario::secrets_in_variable(name, value).empty() ? hash_of_text(value) : "secret";
  }
  return all;
}

void warn_of_variable(const std::filesystem::path& file, const std::string& what) {
  print_notice(
      fmt::format("{}: {}. So this run may differ, too\n", printable(file.string()), printable(what)));
}

void compare_named_variables(const std::filesystem::path& file, std::istream& digest) {
  std::map<std::string, std::string> now = named_variables(read_file(file));
  for (std::string name, hash; digest >> name >> hash; now.erase(name))
    if (!now.contains(name) || now.at(name) != hash)
      warn_of_variable(file,
                       fmt::format("the variable {} {} in the kept run", name,
                                   now.contains(name) ? "had another value" : "is not set, but was set"));
  for (const auto& [name, hash] : now)
    warn_of_variable(file, fmt::format("the variable {} is set, but was not set in the kept run", name));
}

}  // namespace

std::string digest_of_environment(const std::string& toml) {
  std::string text = fmt::format("{}\n{}\n", hash_of_usual_variables(), kHeadingOfNames);
  for (const auto& [name, hash] : named_variables(toml)) text += fmt::format("{} {}\n", name, hash);
  return text;
}

void add_variables_to_build(const scenario::Scenario& scenario) {
  for (const std::string& name : scenario.programs.passed_variables) {
    const char* const value = std::getenv(name.c_str());
    const bool may_be_secret = value == nullptr ? scenario::may_name_a_secret(name)
                                                : !scenario::secrets_in_variable(name, value).empty();
    if (!may_be_secret && !std::ranges::contains(kInheritedVariables, name)) host::note_variable(name);
  }
}

void warn_of_other_environment(const std::filesystem::path& file, const scenario::Scenario& scenario) {
  std::ifstream digest(file.parent_path() / kEnvironmentFile);
  std::string line;
  if (file.filename() == "scenario.toml" && std::getline(digest, line) && line.starts_with(kPrefix)) {
    if (line != hash_of_usual_variables())
      warn_of_variable(file,
                       "a variable that nodes inherit, such as PATH, differs from that of the kept run");
    if (std::getline(digest, line) && line == kHeadingOfNames) return compare_named_variables(file, digest);
  }
  for (const std::string& name : scenario.programs.passed_variables)
    if ((digest.is_open() || scenario::is_regression_test(scenario)) && std::getenv(name.c_str()) == nullptr)
      warn_of_variable(
          file, fmt::format("the variable {} of \"pass_env\" is not set, and the failure may have needed it",
                            name));
}

}  // namespace hearsay::cli
