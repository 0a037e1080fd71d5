// `hearsay compare`: runs scenarios under several settings, and shows the results side by side, one row each.

#include <fmt/format.h>

#include <exception>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/older_program.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/runs/rows.hpp"
#include "compare/compare.hpp"
#include "compare/compared_runs.hpp"
#include "host/used_files.hpp"
#include "regression/unpaired_test.hpp"
#include "report/compare/comparison.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "runner/repeat.hpp"
#include "runner/worlds.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/groups.hpp"
#include "sim/theory/commit_chance.hpp"

namespace hearsay::cli {
namespace {

struct CompareOptions : GridOptionsOfRuns {
  std::vector<std::string> paths;
  ComparisonOptions rows;
  std::string against;
  std::optional<Duration> time;
};

bool by_scenario(const std::vector<Variant>& variants) {
  return std::ranges::any_of(
      variants, [&](const Variant& each) { return each.scenario.file != variants.front().scenario.file; });
}

std::string heading_of_rows(const std::vector<Variant>& variants, const CompareOptions& options) {
  std::string line =
      fmt::format("{} rows{}", variants.size(), in_common(variants, options.repeat.value_or(1)));
  for (const std::string& setting : options.overrides.set)
    line += ", " + scenario::concealed_setting(setting);
  return options.against.empty() ? line : line + ", against the old build " + options.against;
}

std::string command_of(const CompareOptions& options) {
  std::string command = program_name() + " compare";
  for (const std::string& path : options.paths) command += " " + shell_file(path);
  if (!options.against.empty()) command += " --against " + shell_word(options.against);
  return command + scenario::concealed_options(options.rows.evaluation_options() + options.measuring());
}

/// Whether runs are added in stages until the comparison of the rows is decided. Simulations are cheap, so
/// they make all their runs in one batch instead.
bool adds_runs(const std::vector<Variant>& variants, const CompareOptions& options) {
  return !options.repeat && std::ranges::any_of(variants, [](const Variant& each) {
    return !runner::world_named(each.scenario.world).deterministic;
  });
}

/// Returns the default number of runs for each simulated row: as many as keep the messages of all rows within
/// `kMessages`. `first` has the result of one run of each row, which shows how many messages a run sends.
std::uint32_t runs_for(const std::vector<runner::Runs>& first) {
  constexpr std::uint64_t kMessages = 20'000'000;  // The budget for all rows together.
  constexpr std::uint64_t kMaxOfARow = 1'000;
  std::uint64_t messages = 0;
  for (const runner::Runs& row : first)
    if (row.outcome) messages += row.outcome->messages.sent;
  return static_cast<std::uint32_t>(
      std::clamp<std::uint64_t>(kMessages / std::max<std::uint64_t>(messages, 1), 1, kMaxOfARow));
}

/// Runs all rows, and returns the merged runs of each. After an error or an interruption, the remaining runs
/// are skipped.
std::vector<runner::Runs> run_variants(const std::vector<Variant>& variants, std::size_t reference,
                                       const CompareOptions& options) {
  runner::Listener& listener = progress_line(options.quiet);
  host::watch_build();
  runner::LocalRunner local(options.jobs, listener, host::refuse_changed_build);
  const auto on_more_runs = [&](std::uint32_t completed, std::uint32_t next) {
    if (!options.quiet)
      options.rows.outputs.say_line(fmt::format("undecided after {} runs; going on to {}", completed, next));
  };
  if (adds_runs(variants, options))
    return compare::run_until_decided(
        local, variants,
        {.reference = reference, .has_gate = options.rows.gate, .on_more_runs = on_more_runs}, listener);

  std::vector<runner::Runs> first;
  if (!options.repeat) first = compare::run_equally_often(local, variants, 1, listener);
  const std::uint32_t runs = options.repeat.value_or(runs_for(first));
  runner::check_that_it_fits(variants.front().scenario, runs);
  if (runs == 1 && !first.empty()) return first;
  return compare::run_equally_often(local, variants, runs, listener);
}

int measure_rows(std::vector<Variant> variants, std::size_t reference, const CompareOptions& options) {
  const runner::Stopwatch stopwatch;
  std::vector<std::vector<std::string>> added(variants.size());
  for (std::size_t i = 0; i < variants.size(); ++i) {
    if (options.rows.gate)
      added[i] = compare::watch_traffic(variants[i].scenario);
    else
      variants[i].scenario.plan.limits = {.name = "row",
                                          .follow_up_level = scenario::FollowUpLevel::signatures};
    if (!options.against.empty()) compare::vary_ages(variants[i].scenario, added[i]);
  }
  std::vector<runner::Runs> all = run_variants(variants, reference, options);

  report::ComparisonResult comparison = {.rows = {},
                                         .by_scenario = by_scenario(variants),
                                         .stages = adds_runs(variants, options) ? compare::kStages : 1};
  std::optional<std::size_t> reference_row;
  int exit_code = kPass;
  for (std::size_t i = 0; i < variants.size(); ++i) {
    const Variant& variant = variants[i];
    auto& [outcome, exception, spent] = all[i];
    const std::string name =
        report::name_of_row(comparison.by_scenario ? variant.scenario.name : "", variant.settings);
    try {
      if (exception) std::rethrow_exception(exception);
      if (!outcome) {
        comparison.missing.push_back({variant.scenario, command_of(options), "", name});
        continue;
      }
      comparison.rows.push_back(
          row_of(variant, *std::move(outcome), theory::commit_chance(variant.scenario), command_of(options)));
      comparison.rows.back().run = command_of_row(variant, options.overrides, added[i]);
      if (spent > 0) comparison.rows.back().result.spent = spent;
      if (i == reference) reference_row = comparison.rows.size() - 1;
    } catch (...) {
      const Failure thrown = failure();
      print_error(fmt::format("{}: {}\n", variant.scenario.file, thrown.why));
      comparison.missing.push_back({variant.scenario, command_of(options), thrown.why, name});
      exit_code = thrown.exit_code;
    }
  }
  comparison.is_interrupted = runner::interrupted();
  comparison.is_out_of_time = comparison.is_interrupted && !runner::was_signalled();
  if (runner::was_signalled()) exit_code = kInterrupted;
  if (comparison.is_out_of_time && !comparison.missing.empty()) exit_code = worse(exit_code, kInconclusive);

  return worse(exit_code,
               show_comparison(std::move(comparison), reference_row, options.rows, stopwatch.passed()));
}

/// Prints how many runs, or how much real time, the command may need.
void announce_work(const std::vector<Variant>& variants, const CompareOptions& options) {
  if (adds_runs(variants, options) && options.rows.gate &&
      !variants.front().scenario.programs.command.empty())
    return options.rows.outputs.say_line(
        fmt::format("adding runs while a row looks worse: in virtual time {} to {} of each row",
                    regression::kFirstRuns, regression::kMaxRuns));
  if (adds_runs(variants, options))
    return options.rows.outputs.say_line(fmt::format(
        "adding runs until the rows are decided: up to {} of each row, within a budget of {} runs{}",
        compare::kFirstStageRuns << (compare::kStages - 1), compare::kMaxComparedRuns,
        variants.front().scenario.programs.server
            ? ""
            : fmt::format(", and of {} for runs in real time", format_duration(compare::kMaxRealTime))));
  std::vector<const scenario::Scenario*> scenarios;
  scenarios.reserve(variants.size());
  for (const Variant& variant : variants) scenarios.push_back(&variant.scenario);
  options.rows.outputs.say(runner::real_time_notice(scenarios, options.repeat.value_or(1)));
}

void check(const std::vector<Variant>& variants, const CompareOptions& options) {
  if (variants.size() < 2)
    throw InputError("there is nothing to compare; give several files, --vary, --loss or --against");
  std::vector<std::string> files;
  for (const Variant& variant : variants)
    std::ranges::move(files_needed_by(variant.scenario), std::back_inserter(files));
  options.rows.outputs.check(files);
}

/// Throws if `--set KEY=3,4` was meant as `--vary`.
void refuse_lists(const std::vector<std::string>& settings) {
  for (const std::string& setting : settings) {
    const std::string value = setting.substr(setting.find('=') + 1);
    if (value.contains(',') && value.find_first_not_of("0123456789,.%usmh") == std::string::npos)
      throw InputError(fmt::format("--set takes one value; write --vary {}", shell_word(setting)));
  }
}

/// Returns each row twice: first with the program of --against, then with the scenario's own program.
std::vector<Variant> with_both_builds(const std::vector<Variant>& variants, const std::string& against) {
  std::vector<Variant> all;
  std::set<std::string> notices;
  for (const Variant& variant : variants) {
    const scenario::Scenario& newer = variant.scenario;
    if (newer.programs.command.empty())
      throw InputError(fmt::format(
          "--against needs a program, but {} has no [nodes]. For built-in nodes, `check --against` compares "
          "two releases of Hearsay",
          newer.file));
    const scenario::Scenario older = with_older_program(newer, against);
    if (const std::set<NodeId> same = unchanged_nodes(newer, older); !same.empty())
      notices.insert("notice: --against does not change the command of their group: " +
                     scenario::nodes_in_words(newer.programs, same));
    for (const auto& [build, scenario] :
         {std::pair(report::kOldBuild, &older), {report::kNewBuild, &newer}}) {
      Settings& settings = all.emplace_back(Variant{variant.settings, *scenario}).settings;
      settings.insert(settings.begin(), {std::string(report::kBuildKey), std::string(build)});
    }
  }
  for (const std::string& notice : notices) print_error(notice + '\n');
  return all;
}

int compare(const CompareOptions& options) {
  if (options.paths.size() == 1 && options.grid.rows().size() == 1) refuse_lists(options.overrides.set);
  std::vector<Variant> all = variants(options.paths, options.overrides, options.grid.rows());
  if (!options.against.empty()) all = with_both_builds(all, options.against);
  check(all, options);
  const std::size_t reference = reference_of(all, options.rows.reference);
  for (const Variant& variant : all) print_notices(variant.scenario);
  runner::catch_interrupts();
  runner::limit_time(options.time);
  options.rows.outputs.say_line(heading_of_rows(all, options));
  if (!options.against.empty()) options.rows.outputs.say(lines_on_commands(all[0].scenario, all[1].scenario));
  announce_work(all, options);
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
  options->add_measuring_to(command);
  add_duration(command, "--for", options->time, kMeaningOfFor);
  options->rows.add_to(command);
  command
      .add_option("--against", options->against,
                  "Run each row with an older program too, and compare the two builds. This is its command, "
                  "or only its program or script")
      ->type_name("COMMAND")
      ->excludes("--reference");
  command.callback([options, &exit_code] {
    exit_code = options->rows.outputs.reporting_errors(options->paths, [&] { return compare(*options); });
  });
}

}  // namespace hearsay::cli
