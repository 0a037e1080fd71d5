#include "cli/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/unicode.hpp"
#include "base/units.hpp"
#include "cli/shell_command.hpp"
#include "cli/worlds.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "host/guard.hpp"
#include "protocol/protocols.hpp"
#include "verdict/during.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

scenario::Known make_known() {
  scenario::Known known;
  for (const faults::Kind& kind : faults::kinds()) known.faults.push_back(kind.known);
  for (const protocol::Kind& kind : protocol::protocols()) known.protocols.push_back(kind.declaration);
  known.presets = protocol::presets();
  for (const World& world : worlds()) known.worlds.push_back(world.name);
  return known;
}

std::vector<fs::path> files_of(const std::string& path) {
  std::error_code error;
  if ((path.starts_with("–") || path.starts_with("—")) && !fs::exists(path, error))
    throw InputError(path + ": no such file; options begin with two hyphens, not with a dash");
  if (!fs::is_directory(path, error)) return {path};
  std::vector<fs::path> files;
  fs::directory_iterator entries(path, error);
  if (error) throw InputError(fmt::format("{}: cannot be read: {}", path, error.message()));
  for (const fs::directory_entry& entry : entries) {
    const std::string name = lower_case(entry.path().filename().string());
    if (name.ends_with(".toml") && !name.starts_with('.') && !entry.is_directory(error))
      files.push_back(entry.path());
  }
  if (files.empty()) throw InputError(fmt::format("{}: there is no .toml file in this folder", path));
  std::sort(files.begin(), files.end());
  return files;
}

/// Why a run could never show recovery. Nothing if it can.
std::optional<std::string> unseen_recovery(const scenario::Scenario& scenario) {
  const std::optional<faults::Outage> outage = faults::outage(scenario);
  if (!outage)
    return "no fault heals: recovery needs a fault that closes (\"for\" or \"until\") or restarts its nodes, "
           "and does not repeat";
  const Tick last = scenario::last_deadline(scenario);
  if (outage->heals <= last) return {};
  return fmt::format(
      "the faults heal at {} or later, after the last deadline at {}, so the run cannot show a recovery",
      format_duration(outage->heals), format_duration(last));
}

void check(const scenario::Scenario& scenario, const scenario::Expectation& expectation,
           const std::vector<std::string>& faults, std::vector<Problem>& problems) {
  const verdict::Condition condition = verdict::parse_condition(expectation.that, expectation.where, faults);
  if (const auto why = verdict::not_of_a_phase(condition); why && expectation.during_at)
    problems.push_back({*expectation.during_at, *why});
  const bool is_of_values =
      condition.metric == verdict::Metric::converged || condition.metric == verdict::Metric::staleness;
  if (is_of_values && scenario.publish.entries == 0)
    problems.push_back(
        {expectation.where,
         "no version has a value to serve; set \"entries\" in [publish], such as entries = 1"});
  if (condition.metric != verdict::Metric::recovery) return;
  if (const auto why = unseen_recovery(scenario)) problems.push_back({expectation.where, *why});
}

template <typename Work>
void collect(std::vector<Problem>& problems, Work work) {
  try {
    work();
  } catch (const InputError& error) {
    problems.insert(problems.end(), error.problems().begin(), error.problems().end());
  }
}

}  // namespace

const scenario::Known& known() {
  static const scenario::Known known = make_known();
  return known;
}

std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings) {
  std::vector<Problem> problems;
  std::vector<scenario::Scenario> scenarios;
  const auto load_one = [&](const fs::path& file) {
    scenarios.push_back(scenario::read(file, known(), settings));
    validate(scenarios.back());
    scenario::Programs& programs = scenarios.back().programs;
    if (!programs.command.empty()) programs.command = checked_command(programs.command, programs.folder);
  };
  for (const std::string& path : paths)
    collect(problems, [&] {
      for (const fs::path& file : files_of(path)) collect(problems, [&] { load_one(file); });
    });
  if (!problems.empty()) throw InputError(std::move(problems));
  if (std::ranges::any_of(scenarios, [](const auto& scenario) { return !scenario.programs.command.empty(); }))
    host::be_guarded();
  return scenarios;
}

scenario::Scenario load_text(const std::string& text, const std::string& file,
                             const std::vector<std::string>& settings) {
  scenario::Scenario scenario = scenario::read_text(text, file, known(), settings);
  validate(scenario);
  scenario.programs.command = shell_command(scenario.programs.command, scenario.programs.folder);
  return scenario;
}

void validate(const scenario::Scenario& scenario) {
  std::vector<Problem> problems = faults::problems(scenario);
  const std::vector<std::string> names = scenario::names(scenario.faults);
  for (const scenario::Expectation& expectation : scenario.expectations)
    collect(problems, [&] { check(scenario, expectation, names, problems); });
  if (!problems.empty()) throw InputError(std::move(problems));
}

}  // namespace hearsay::cli
