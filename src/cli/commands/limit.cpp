// `hearsay limit`: varies one key, and finds the value at which a condition stops holding.

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/output.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "compare/limit.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/limit.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "runner/worlds.hpp"
#include "scenario/given_secrets.hpp"

namespace hearsay::cli {
namespace {

struct LimitOptions {
  std::string path;
  Overrides overrides;
  std::string vary;
  std::string loss;
  compare::SearchOptions search;
  std::uint32_t jobs = runner::processors();
  bool quiet = false;
  Outputs outputs;
};

/// Whether the scenario loads with this setting. Unrelated errors also give false, and are reported later,
/// when all rows are loaded.
bool takes(const LimitOptions& options, const Setting& setting) {
  try {
    variants({options.path}, options.overrides, {{setting}});
    return true;
  } catch (const InputError&) {
    return false;
  }
}

/// If the condition fails at every value of the varied key, returns a line that suggests `hearsay explain`
/// for the value that lost the smallest fraction of its versions. Otherwise returns an empty string.
std::string what_would_help(const report::LimitResult& limit, const LimitOptions& options) {
  const auto holds = [](const report::LimitRow& row) { return row.verdict != verdict::Verdict::fail; };
  const auto lost = [](const report::LimitRow& row) { return row.versions - row.committed; };
  const bool is_late = !report::time_limit_of(limit).empty();
  if (limit.interrupted || limit.of_runs || is_late || std::ranges::any_of(limit.rows, holds)) return "";
  const report::LimitRow& best = *std::ranges::min_element(limit.rows, {}, [&](const report::LimitRow& row) {
    return static_cast<double>(lost(row)) / static_cast<double>(std::max<std::uint64_t>(row.versions, 1));
  });
  Overrides there = options.overrides;
  there.set.push_back(limit.key + "=" + best.value);
  return fmt::format("what would help: {} explain {}{}\n", program_name(), shell_file(options.path),
                     scenario::concealed_options(there.options()));
}

/// Prints hints on settings that strongly affect the limit, which the user should try before relying on the
/// result.
void suggest_searches(const scenario::Scenario& scenario, const std::string& key, const Outputs& outputs) {
  if (!scenario.programs.command.empty() && key != "publish.deadline")
    outputs.say_line(
        fmt::format("A version is lost if it needs more than {}. To change that, set publish.deadline.",
                    format_duration(scenario.publish.deadline)));
  if (scenario.publish.entries > 0 && scenario.publish.versions > 1)
    outputs.say_line(
        "Later writes of a key repair missed ones. For a single write, add --set publish.versions=1.");
  if (scenario.gossip.has("retransmit") && key == kLossKey)
    outputs.say_line(fmt::format("To survive more loss, try --set gossip.retransmit={}.",
                                 2 * scenario.gossip.get<std::uint64_t>("retransmit")));
}

int search(const LimitOptions& options) {
  const Axis axis =
      parse_search_axis(options.vary, [&](const Setting& setting) { return takes(options, setting); });
  const std::vector<Variant> rows = variants({options.path}, options.overrides, grid({axis}));
  if (rows.size() != axis.values.size()) throw InputError(options.path + ": limit takes one scenario");
  options.outputs.check(files_needed_by(rows.front().scenario));
  compare::validate_search(rows, options.search);
  print_notices(rows.front().scenario);
  if (rows.front().scenario.run.uses_measured_rate)
    print_error(
        "notice: `limit` proves the rate of each row, so run.bounds = \"measured\" has no effect on its "
        "search\n");
  runner::catch_interrupts();
  options.outputs.say_line(fmt::format("{}: seed {}, {}, {} from {} to {}", options.path,
                                       rows.front().scenario.seed, scenario::what_runs(rows.front().scenario),
                                       report::short_key(axis.key), rows.front().settings.front().value,
                                       rows.back().settings.front().value));
  compare::SearchOptions search = options.search;
  search.few_runs = !rows.front().scenario.programs.command.empty();
  constexpr std::uint32_t kAboutRuns = 2'000;  // A rough total for the whole search.
  options.outputs.say(runner::real_time_notice({&rows.front().scenario},
                                               search.few_runs ? compare::kRunsOfASearch : kAboutRuns));
  runner::LocalRunner local(options.jobs, progress_line(options.quiet));
  report::LimitResult limit =
      compare::search_limit(local, axis.key, rows, search, progress_line(options.quiet));
  limit.program = short_name_of_programs(rows.front().scenario);
  const report::Conclusion conclusion = report::conclude(limit);
  options.outputs.say(report::to_text(limit, {conclusion, options.outputs.style()}));
  if (!limit.interrupted && !limit.of_runs)
    suggest_searches(rows.front().scenario, axis.key, options.outputs);
  options.outputs.say(what_would_help(limit, options));
  const int exit_code = options.outputs.write(report::limit_formats(), limit, conclusion);
  return limit.interrupted ? kInterrupted : exit_code;
}

}  // namespace

void add_limit(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<LimitOptions>();
  CLI::App& command =
      *app.add_subcommand("limit", "Find the value of a key where a condition begins to fail");
  command.add_option("scenario", options->path, "A scenario file, or a known server")
      ->type_name("FILE")
      ->required();
  command
      .add_option("--vary", options->vary,
                  "The key to change, with a range, gossip.fanout=1..10, a range and a step, 0..70%:5%, or a "
                  "sorted list of values")
      ->type_name("KEY=VALUES");
  command
      .add_option("--loss", options->loss,
                  "Short for --vary fault.loss.probability=RANGE; default: 0..90%. If the scenario has no "
                  "fault called loss, add one. Together with --vary: one fixed probability, such as 30%")
      ->type_name("RANGE");
  command
      .add_option("--until", options->search.until,
                  "The condition, on a rate or a latency; for programs also one like 'false_deaths == 0'; "
                  "default: 'commit_rate >= 99%'")
      ->type_name("CONDITION");
  options->overrides.add_simulated_to(command);
  add_jobs(command, options->jobs);
  command.add_flag("--quiet", options->quiet, "Do not show progress");
  for (const report::LimitFormat& format : report::limit_formats())
    options->outputs.add_to(command, format.name, format.summary);
  command.callback([options, &exit_code] {
    const std::size_t dots = options->loss.find("..");
    const std::string upper = dots == std::string::npos ? options->loss : options->loss.substr(dots + 2);
    if (!options->loss.contains('%') && std::strtod(upper.c_str(), nullptr) > 1)
      throw InputError(fmt::format("--loss {}: {} is not a fraction from 0 to 1; did you mean {}%?",
                                   options->loss, upper, options->loss));
    const std::string loss = std::string(kLossKey) + "=" + options->loss;
    if (options->vary.empty())
      options->vary = options->loss.empty() ? loss + "0..90%" : loss;
    else if (!options->loss.empty())
      options->overrides.set.push_back(loss);
    exit_code = search(*options);
  });
}

}  // namespace hearsay::cli
