#include "cli/input/load.hpp"
#include "runner/load.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/heartbeat.hpp"
#include "cli/input/directories.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/environment.hpp"
#include "cli/shards/search_parts.hpp"
#include "scenario/groups.hpp"
#include "scenario/load.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> files_of(const std::string& path) {
  std::error_code error;
  if ((path.starts_with("–") || path.starts_with("—")) && !fs::exists(path, error))
    throw InputError(path + ": no such file; options begin with two hyphens, not with a dash");
  if (path.find_first_of("./") == std::string::npos && !fs::exists(path, error) && !error &&
      !scenario_text_for_name(path))
    throw InputError(printable(path) + ": no such file or known server" + suggestion(path, known_servers()));
  if (!fs::is_directory(path, error)) return {path};
  return scenarios_in(path);
}

template <typename Work>
void collect(std::vector<InputProblem>& problems, Work work) {
  try {
    work();
  } catch (const InputError& error) {
    problems.append_range(error.problems());
  }
}

}  // namespace

/// An existing file takes precedence over a known server of the same name, unless the file is an executable
/// program.
std::optional<std::string> scenario_text_for_name(const std::string& name) {
  if (std::optional<std::string> of_search = read_scenario_in_search(name)) return of_search;
  std::error_code error;
  if (fs::exists(name, error) && !scenario::is_program(name)) return {};
  return known_description(shell_command(name));
}

std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings) {
  std::vector<InputProblem> problems;
  std::vector<scenario::Scenario> scenarios;
  const auto load_one = [&](const fs::path& file) {
    const std::optional<std::string> text = scenario_text_for_name(file);
    scenarios.push_back(text ? runner::load_text(*text, file, settings)
                             : scenario::read(file, known_with_servers(), settings));
    runner::validate(scenarios.back());
    if (!scenarios.back().missing_secrets.empty()) throw InputError(scenarios.back().missing_secrets);
    scenario::register_secrets_of(scenarios.back());
    warn_of_other_environment(file, scenarios.back());
    if (scenario::has_containers(scenarios.back().programs)) return;
    for (std::string* command : scenario::commands_in(scenarios.back()))
      *command = checked_command(*command, scenarios.back().programs.directory);
  };
  for (const std::string& path : paths)
    collect(problems, [&] {
      for (const fs::path& file : files_of(path)) collect(problems, [&] { load_one(file); });
    });
  if (!problems.empty()) throw InputError(std::move(problems));
  if (std::ranges::any_of(scenarios, [](const auto& scenario) { return !scenario.programs.command.empty(); }))
    be_guarded();
  return scenarios;
}

}  // namespace hearsay::cli
