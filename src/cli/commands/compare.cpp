// `hearsay compare`: the same work under several settings, side by side.

#include <fmt/format.h>

#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/variants.hpp"
#include "cli/print.hpp"
#include "cli/runs/rows.hpp"
#include "models/theory/commit_chance.hpp"
#include "questions/changes.hpp"
#include "results/report/comparison.hpp"
#include "results/verdict/verdict.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "runner/repeat.hpp"
#include "runner/runner.hpp"
#include "runner/worlds.hpp"

namespace hearsay::cli {
namespace {

struct CompareOptions : GridMeasuring {
  std::vector<std::string> paths;
  RowOptions rows;
};

bool by_scenario(const std::vector<Variant>& variants) {
  return std::ranges::any_of(
      variants, [&](const Variant& each) { return each.scenario.file != variants.front().scenario.file; });
}

std::string in_force(const std::vector<Variant>& variants, const CompareOptions& options) {
  std::string line =
      fmt::format("{} rows{}", variants.size(), in_common(variants, options.repeat.value_or(1)));
  for (const std::string& setting : options.overrides.set) line += ", " + setting;
  return line;
}

std::string command_of(const CompareOptions& options) {
  std::string command = program_name() + " compare";
  for (const std::string& path : options.paths) command += " " + shell_file(path);
  return command + options.rows.judging() + options.measuring();
}

/// Returns the command that runs one seed of a row, without that seed.
std::string command_to_show(const Variant& variant, const std::vector<std::string>& added,
                            const CompareOptions& options) {
  Overrides alone = options.overrides;
  alone.world =
      variant.scenario.programs.command.empty() ? std::optional(variant.scenario.world) : std::nullopt;
  alone.seed.reset();
  for (const Setting& setting : variant.settings) alone.set.push_back(setting.key + '=' + setting.value);
  alone.set.insert(alone.set.end(), added.begin(), added.end());
  return program_name() + " run " + shell_file(variant.scenario.file) + alone.options(true) + " --repeat 1";
}

/// How many runs each row gets by default: as many as take some seconds in all. In real time, one.
std::uint32_t runs_for(runner::Runner& runner, const scenario::Scenario& scenario, std::size_t rows,
                       bool quiet) {
  constexpr std::uint64_t kMessages = 20'000'000;
  constexpr std::uint64_t kMostOfARow = 1'000;
  const runner::WorldKind& world = runner::world_named(scenario.world);
  if (!world.deterministic) return 1;
  const auto once = runner::run_merged(runner, scenario, 1, progress_line(quiet), "a first run");
  if (!once) return 1;
  const std::uint64_t messages = std::max<std::uint64_t>(once->messages.sent, 1);
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(kMessages / (messages * rows), 1, kMostOfARow));
}

/// Measures the rows one after the other. After an error or an interruption, the others are left out.
int measure_rows(const std::vector<Variant>& variants, std::size_t reference, const CompareOptions& options) {
  runner::LocalRunner local(options.jobs, progress_line(options.quiet));
  const std::uint32_t runs =
      options.repeat ? *options.repeat
                     : runs_for(local, variants[reference].scenario, variants.size(), options.quiet);
  report::Comparison comparison = {.rows = {}, .by_scenario = by_scenario(variants)};
  int exit_code = runner::interrupted() ? kInterrupted : kPass;
  for (Variant variant : variants) {
    const std::vector<std::string> added =
        options.rows.gate ? questions::watch_traffic(variant.scenario) : std::vector<std::string>();
    const auto leave_out = [&](const std::string& why) {
      comparison.missing.push_back({variant.scenario, command_of(options), why});
    };
    if (exit_code != kPass) {
      leave_out("");
      continue;
    }
    try {
      const std::string row = fmt::format(
          "row {} of {}", comparison.rows.size() + comparison.missing.size() + 1, variants.size());
      if (auto outcome =
              runner::run_merged(local, variant.scenario, runs, progress_line(options.quiet), row)) {
        comparison.rows.push_back(row_of(variant, *std::move(outcome),
                                         theory::commit_chance(variant.scenario), command_of(options)));
        comparison.rows.back().show = command_to_show(variant, added, options);
      } else {
        leave_out("");
      }
    } catch (...) {
      const Failure thrown = failure();
      complain(fmt::format("{}: {}\n", variant.scenario.file, thrown.why));
      leave_out(thrown.why);
      exit_code = thrown.exit_code;
    }
    if (runner::interrupted()) exit_code = kInterrupted;
  }
  const auto measured = reference < comparison.rows.size() ? std::optional(reference) : std::nullopt;
  return worse(exit_code, conclude(std::move(comparison), measured, options.rows));
}

void check(const std::vector<Variant>& variants, const CompareOptions& options) {
  if (variants.size() < 2)
    throw InputError("there is nothing to compare; give several files, --vary or --loss");
  std::vector<std::string> files;
  for (const Variant& variant : variants)
    files.insert(files.end(), variant.scenario.files.begin(), variant.scenario.files.end());
  options.rows.outputs.check(files);
}

/// Throws if `--set KEY=3,4` was meant as `--vary`.
void refuse_lists(const std::vector<std::string>& settings) {
  for (const std::string& setting : settings) {
    const std::string value = setting.substr(setting.find('=') + 1);
    if (value.find(',') != std::string::npos &&
        value.find_first_not_of("0123456789,.%usmh") == std::string::npos)
      throw InputError(fmt::format("--set takes one value; write --vary {}", shell_word(setting)));
  }
}

int compare(const CompareOptions& options) {
  if (options.paths.size() == 1 && options.grid.rows().size() == 1) refuse_lists(options.overrides.set);
  const std::vector<Variant> all = variants(options.paths, options.overrides, options.grid.rows());
  check(all, options);
  const std::size_t reference = reference_of(all, options.rows.reference);
  for (const Variant& variant : all) tell_old_keys(variant.scenario);
  runner::catch_interrupts();
  options.rows.outputs.say_line(in_force(all, options));
  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(all.size());
  for (const Variant& variant : all) scenarios.push_back(&variant.scenario);
  options.rows.outputs.say(runner::real_time_notice(scenarios, options.repeat.value_or(1)));
  if (options.dry_run) {
    for (const Variant& variant : all)
      runner::check_that_it_fits(variant.scenario, options.repeat.value_or(1));
    return kPass;
  }
  return measure_rows(all, reference, options);
}

}  // namespace

void add_compare(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<CompareOptions>();
  CLI::App& command =
      *app.add_subcommand("compare", "Run scenarios with different settings, and compare the results");
  command.add_option("scenarios", options->paths, "Scenario files, folders of them, or known servers")
      ->type_name("FILE|DIR")
      ->required();
  options->add_measuring_to(command, "row");
  options->rows.add_to(command);
  command.callback([options, &exit_code] { exit_code = compare(*options); });
}

}  // namespace hearsay::cli
