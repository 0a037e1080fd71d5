#include "cli/runs/rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "cli/exit_code.hpp"
#include "cli/output/annotate.hpp"
#include "cli/output/program_version.hpp"
#include "compare/relative_result.hpp"
#include "report/notes_text.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/groups.hpp"
#include "scenario/written.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

/// Returns the names by which `--reference` can select a row.
std::vector<std::string> names_of(const Variant& variant) {
  return with_row({variant.scenario.file, variant.scenario.name}, variant.settings);
}

bool has_names(const Variant& variant, const std::vector<std::string>& asked) {
  const std::vector<std::string> own = names_of(variant);
  return std::ranges::all_of(asked, [&](const std::string& name) {
    return std::ranges::contains(own, scenario::concealed_variation(name));
  });
}

}  // namespace

void GridOptionsOfRuns::add_measuring_to(CLI::App& command) {
  grid.add_to(command);
  overrides.add_simulated_to(command);
  add_repeat(command, repeat, "Run each row N times, with seed, seed + 1, …, and merge the results");
  add_jobs(command, jobs);
  command.add_flag("--dry-run", dry_run, kMeaningOfDryRun);
  command.add_flag("--quiet", quiet, "Do not show progress");
}

std::string GridOptionsOfRuns::measuring() const {
  return grid.options() + overrides.options() + (repeat ? fmt::format(" --repeat {}", *repeat) : "");
}

void ComparisonOptions::add_to(CLI::App& command) {
  add_repeatable(command, "--reference", reference,
                 "The row that the others are compared with: its file, or its setting, gossip.fanout=3; "
                 "default: the first row")
      ->type_name("FILE|KEY=VALUE");
  command.add_flag("--gate", gate,
                   "End with exit code 1 if a row is worse than the reference or fails an expectation, or "
                   "with 2 if a row "
                   "may be worse, but not significantly. Without --gate, rows do not change the exit code");
  for (const report::ComparisonFormat& format : report::comparison_formats())
    outputs.add_to(command, format.name, format.summary);
  outputs.add_details_to(command,
                         "Also print the rules of the statistics, and write all columns in Markdown");
}

std::string ComparisonOptions::evaluation_options() const {
  std::string options;
  for (const std::string& row : reference) options += " --reference " + shell_file(row);
  return options + (gate ? " --gate" : "");
}

std::size_t reference_of(const std::vector<Variant>& variants, const std::vector<std::string>& asked) {
  if (asked.empty()) return 0;
  const auto matches = [&](const Variant& variant) { return has_names(variant, asked); };
  const auto found = std::find_if(variants.begin(), variants.end(), matches);
  const auto count = std::count_if(variants.begin(), variants.end(), matches);
  if (count == 1) return static_cast<std::size_t>(found - variants.begin());
  const std::vector<std::string> allowed = names_of(variants.front());
  throw InputError(fmt::format(
      "--reference {}: {} rows have this name, and exactly one must have it; the first row has the names {}",
      shortened(fmt::format("{}", fmt::join(asked, " "))), count == 0 ? "no" : fmt::to_string(count),
      listed({allowed.begin(), allowed.end()}, "and")));
}

std::string command_of_row(const Variant& variant, Overrides alone, const std::vector<std::string>& added) {
  for (const Setting& setting : variant.settings)
    if (setting.key != report::kBuildKey) alone.set.push_back(setting.key + '=' + setting.value);
  if (report::build_in(variant.settings) == report::kOldBuild) {
    scenario::Scenario older = variant.scenario;
    const auto is_further = [&older](const std::string* command) {
      return command != &older.programs.command && !command->empty();
    };
    if (std::ranges::any_of(scenario::commands_in(older), is_further)) return "";
    alone.set.push_back("nodes.command=" + scenario::toml_string(older.programs.command));
  }
  return command_to_run(variant.scenario, std::move(alone), added);
}

report::VariantResult row_of(const Variant& variant, metrics::Outcome outcome, std::optional<double> theory,
                             const std::string& command) {
  scenario::Scenario scenario = variant.scenario;
  if (const std::size_t facts = outcome.run_values.size() / std::max(outcome.runs, 1U);
      // The outcome has values for fewer expectations than the scenario has: an earlier release stored it,
      // and checks were appended since. Drop the expectations that have no values.
      facts > 0 && facts < scenario.expectations.size())
    scenario.expectations.resize(facts);
  verdict::ScenarioResult evaluation = verdict::evaluate(scenario, outcome);
  return {.settings = variant.settings,
          .result = {std::move(scenario), std::move(outcome), std::move(evaluation), command},
          .theory = theory,
          .program = short_name_of_programs(variant.scenario)};
}

int show_comparison(report::ComparisonResult comparison, std::optional<std::size_t> reference,
                    const ComparisonOptions& options, std::optional<Duration> spent) {
  if (reference) compare::set_against(comparison, *reference);
  if (reference) compare::compare_at_equal_loss(comparison, *reference);
  // Mark the row that beats all others only if an output file was requested, since the terminal text does not
  // show it.
  if (comparison.missing.empty() && options.outputs.any()) compare::mark_winner(comparison);
  const compare::OpenComparisons open = compare::find_undecided(comparison);
  comparison.advice =
      open.runs == 0
          ? open.obstacle
          : fmt::format("too few runs to tell better from worse: give --repeat {} or more", open.runs);
  comparison.visible_share = open.visible_share;
  comparison.has_gate = options.gate;
  const report::Conclusion conclusion = report::conclude(comparison);
  const report::TextStyle style = options.outputs.style();
  options.outputs.say(report::to_text(comparison, {conclusion, style}));
  const int exit_code = options.outputs.write(report::comparison_formats(), comparison, conclusion);
  if (options.gate) options.outputs.say(annotations_of(comparison, conclusion));
  options.outputs.say(report::text_of_end(conclusion, spent, style));
  return worse(exit_code, exit_code_of(conclusion));
}

}  // namespace hearsay::cli
