// `hearsay check`: whether scenarios got worse since a baseline was measured.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/older_checkout.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/runs/check_runs.hpp"
#include "cli/runs/two_sides.hpp"
#include "compare/check.hpp"
#include "regression/unpaired_test.hpp"
#include "report/layout.hpp"
#include "runner/interrupt.hpp"
#include "runner/worlds.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"
#include "scenario/mount_date.hpp"
#include "store/baseline/baseline.hpp"

namespace hearsay::cli {
namespace {

using baseline::Baseline;
using compare::CheckJob;
using scenario::Scenario;

constexpr std::uint32_t kRunsOfACheck = 1'000;

/// Whether a scenario key is left out of the keys that a baseline stores. The baseline has separate fields
/// for the name, the seed, and the keys that change what results mean, such as the node count
/// (`KeyRole::scale`). The port does not affect results.
bool is_unstored(const std::string& key) {
  return scenario::role_of(key) == scenario::KeyRole::scale || key == "name" || key == "seed" ||
         key == "format" || key == "cluster.start_port";
}

/// Prefixes scenarios that share a name with their directory, relative to the baseline file. A baseline looks
/// up scenarios by name, so the names must be unique.
void qualify_duplicate_names(std::vector<Scenario>& scenarios, const std::string& baseline) {
  namespace fs = std::filesystem;
  std::map<std::string, int> uses;
  for (const Scenario& each : scenarios) ++uses[each.name];
  const fs::path base = baseline.empty() ? fs::current_path() : fs::absolute(baseline).parent_path();
  for (Scenario& each : scenarios)
    if (uses.at(each.name) > 1)
      each.name = (fs::proximate(fs::absolute(each.file).parent_path(), base) / each.name).lexically_normal();
}

/// Loads the scenarios, and returns one job for each, with the keys to compare and the number of runs.
std::vector<CheckJob> jobs_of(const std::vector<std::string>& paths, const Overrides& overrides,
                              const CheckOptions& options) {
  std::vector<CheckJob> all;
  std::vector<InputProblem> problems;
  std::map<std::string, std::string> files;
  std::vector<Scenario> scenarios = load(paths, overrides);
  if (options.is_recursive) qualify_duplicate_names(scenarios, options.baseline);
  for (Scenario& scenario : scenarios) {
    const bool simulated = runner::world_named(scenario.world).deterministic;
    regression::Keys keys =
        scenario.files.empty() ? scenario::keys_of(*scenario.written)
                               : scenario::keys_of(scenario.file, known_with_servers(), overrides.settings());
    for (const auto& [key, usual] :
         // Use the normalized spelling of each value, so that "KILL" equals "kill".
         scenario::keys_of(scenario::without_date_of_mounts(*scenario.written)))
      if (keys.contains(key)) keys[key] = usual;
    if (overrides.loss) keys[kLossKey] = *overrides.loss;
    std::erase_if(keys, [](const auto& key) { return is_unstored(key.first); });
    const auto [first, is_new] = files.emplace(scenario.name, scenario.file);
    if (!is_new)
      problems.push_back(
          {{scenario.file},
           fmt::format("has the same name as {}: {}; rename one, since a baseline finds scenarios by name",
                       first->second, quote(scenario.name))});
    const std::uint32_t runs =
        simulated ? kRunsOfACheck : scenario.run.first_runs.value_or(regression::kFirstRuns);
    all.push_back({std::move(scenario), std::move(keys), options.repeat.value_or(runs)});
    all.back().adds_runs = !options.repeat && !all.back().scenario.programs.command.empty();
    all.back().set = prepare_for_check(all.back().scenario);
  }
  if (!problems.empty()) throw InputError(std::move(problems));
  return all;
}

/// Reports the scenarios that are missing from the baseline. Throws `InputError` instead in a dry run, or if
/// no scenario is left to compare.
void report_or_refuse_added(const std::vector<CheckJob>& all, const CheckOptions& options) {
  std::vector<InputProblem> problems;
  for (const CheckJob& work : all)
    if (work.is_missing_baseline())
      problems.push_back({{work.scenario.file}, why_not_in_baseline(work, options)});
  if (problems.empty()) return;
  if (options.dry_run || problems.size() == all.size()) throw InputError(std::move(problems));
  print_error(std::string(InputError(std::move(problems)).what()) + '\n');
}

/// Throws if the new baseline could not be written, or could not be read back. Called before any run, so that
/// no measurement is wasted.
void check_storable(const std::vector<CheckJob>& all, const CheckOptions& options) {
  baseline::check_writable(options.baseline);
  if (std::filesystem::exists(options.baseline)) static_cast<void>(baseline::read(options.baseline));
  for (const CheckJob& work : all) {
    try {
      static_cast<void>(baseline::to_text(
          {{work.scenario.name, {.program = "", .world = "", .commit = "", .keys = work.keys}}}));
    } catch (const InputError& error) {
      throw InputError(work.scenario.file + ": " + error.what());
    }
  }
}

/// Switches each simulated scenario to the live world if its baseline was measured there, unless --world was
/// given.
void follow_worlds(const Baseline& baseline, const CheckOptions& options, std::vector<CheckJob>& all) {
  if (options.overrides.world_given) return;
  Overrides live = options.overrides;
  live.world = "live";
  for (CheckJob& work : all) {
    const auto found = baseline.find(work.scenario.name);
    if (found == baseline.end() || found->second.world != "live" || work.scenario.world != "sim") continue;
    work = jobs_of({work.scenario.file}, live, options).front();
    work.scenario.name = found->first;
  }
}

/// Reports scenarios that are in the baseline, but no longer in the checked directories.
void print_missing(const Baseline& baseline, const std::vector<CheckJob>& all, const CheckOptions& options) {
  const auto is_dir = [](const std::string& path) { return std::filesystem::is_directory(path); };
  if (std::ranges::none_of(options.paths, is_dir)) return;
  std::vector<std::string_view> names;
  for (const auto& [name, block] : baseline)
    if (!std::ranges::contains(all, name, [](const CheckJob& work) { return work.scenario.name; }))
      names.emplace_back(name);
  if (!names.empty())
    options.outputs.say_line(fmt::format("{} also has {}, which {} not checked", options.baseline,
                                         listed(names, "and"), names.size() == 1 ? "was" : "were"));
}

/// Prints a heading that says what will be checked. A dry run, and an --update of up to `kMaxNamed`
/// scenarios, print one line per scenario, since no table of results follows.
void print_heading_of_check(const std::vector<CheckJob>& all, const CheckOptions& options) {
  constexpr std::size_t kMaxNamed = 4;
  if (all.size() > kMaxNamed && !options.dry_run && options.update)
    return options.outputs.say_line(fmt::format("{} scenarios into {}", all.size(), options.baseline));
  if (all.size() > 1 && !options.dry_run && !options.update) {
    const std::string both = options.baseline.empty() || options.against.empty() ? "" : " and ";
    return options.outputs.say_line(fmt::format("{} against {}{}{}",
                                                format_count(all.size() / (both.empty() ? 1 : 2), "scenario"),
                                                options.baseline, both, options.against));
  }
  for (const CheckJob& work : all)
    options.outputs.say_line(fmt::format(
        "{}, {}, {} {}", report::heading_of(work.scenario),
        !work.adds_runs  ? format_count(work.runs, "run")
        : options.update ? fmt::format("{} to {} runs", regression::kFirstRuns, regression::kMaxRuns)
                         : fmt::format("{} or more runs", work.stops_early ? 1 : work.runs),
        options.update ? "into" : "against", work.against ? options.against : options.baseline));
}

int check(CheckOptions& options) {
  if (options.fills_cache && !options.baseline.empty())
    throw InputError("--update takes either --baseline or --against");
  std::vector<CheckJob> all = jobs_of(options.suite(), options.overrides, options);
  for (const CheckJob& work : all) print_notices(work.scenario);
  std::vector<std::string> files;
  for (const CheckJob& work : all) files.append_range(work.scenario.files);
  std::error_code error;
  for (const std::string& file : files)
    if (std::filesystem::equivalent(file, options.baseline, error))
      throw InputError(options.baseline + ": is a scenario file; give --baseline another file");
  if (std::filesystem::is_directory(options.against, error)) {
    const BaseCommit commit = commit_of(options.against);
    options.base_commit = commit.hash;
    options.base_subdirectory = commit.subdirectory;
  }
  const std::vector<CheckJob> others =
      options.against.empty() ? std::vector<CheckJob>() : work_against(all, options);
  if (options.update) {
    check_storable(all, options);
  } else if (options.baseline.empty()) {
    all.clear();
  } else {
    const Baseline baseline = baseline::read(options.baseline);
    follow_worlds(baseline, options, all);
    compare::attach_baseline(baseline, options, all);
    print_missing(baseline, all, options);
  }
  all.append_range(others);
  if (!options.update) report_or_refuse_added(all, options);
  for (const std::string& file : {options.baseline, options.against})
    if (!file.empty()) files.push_back(file);
  for (const CheckJob& work : all)
    std::ranges::move(files_needed_by(work.scenario), std::back_inserter(files));
  options.outputs.check(files);
  runner::catch_interrupts();
  runner::limit_time(options.time);
  print_heading_of_check(all, options);
  print_commands(all, options);
  if (const std::string note = options.note_on_subdirectories(); !note.empty())
    options.outputs.say_line(note);
  if (options.dry_run) {
    for (const CheckJob& work : all) runner::check_that_it_fits(work.scenario, work.runs);
    return kPass;
  }
  std::vector<const Scenario*> scenarios;
  for (const CheckJob& work : all) scenarios.insert(scenarios.end(), work.against ? 2 : 1, &work.scenario);
  options.outputs.say(runner::real_time_notice(
      scenarios,
      all.front().adds_runs ? std::max(all.front().runs, regression::kFirstRuns) : all.front().runs));
  return options.update ? run_update(all, options) : run_check(all, options);
}

std::string file_given(const std::string& file) {
  return file.empty() || file == "-" ? "needs the name of a file" : "";
}

}  // namespace

void add_check(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<CheckOptions>();
  options->program = own_release();
  CLI::App& command = *app.add_subcommand("check", "Check whether scenarios got worse");
  options->add_suite_to(command);
  command
      .add_option("--baseline", options->baseline,
                  "The baseline: earlier results to compare with. --update writes it. Default: baseline.json")
      ->type_name("FILE")
      ->check(file_given);
  command
      .add_option(
          "--against", options->against,
          "Compare with an older build instead of a baseline file. Give the folder of its checkout, in which "
          "it is built. Or give its program, its script or its whole command; for scenarios without [nodes], "
          "another hearsay")
      ->type_name("DIR|COMMAND");
  command.add_flag("--update", options->update,
                   "Measure these scenarios, and write the results to the baseline. Its other scenarios stay "
                   "as they are. With --against, fill the cache with all first runs of the older build");
  options->overrides.add_simulated_to(command);
  options->overrides.add_loss_to(command);
  add_repeat(command, options->repeat,
             fmt::format("Run each scenario N times, with seed, seed + 1, …, but never more often than in "
                         "the baseline; default: {}, {} for live nodes, and up to {} for programs",
                         kRunsOfACheck, regression::kFirstRuns, regression::kMaxRuns));
  add_duration(command, "--for", options->time, kMeaningOfFor);
  add_jobs(command, options->jobs);
  command.add_flag("--dry-run", options->dry_run, kMeaningOfDryRun);
  command.add_flag("--quiet", options->quiet, "Do not show progress");
  for (const report::CheckFormat& format : report::check_formats())
    options->outputs.add_to(command, format.name, format.summary);
  options->outputs.add_details_to(command, "Also print unchanged metrics, and the rules of the statistics");
  command.callback([options, &exit_code] {
    if (options->baseline.empty() && options->against.empty()) options->baseline = "baseline.json";
    options->fills_cache = !options->against.empty() && std::exchange(options->update, false);
    exit_code = options->outputs.reporting_errors(options->paths, [&] { return check(*options); });
  });
}

}  // namespace hearsay::cli
