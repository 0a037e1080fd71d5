// `hearsay run`: runs scenarios, and gives a verdict. This file parses and validates the options;
// runs/suite.cpp does the work.

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/program_version.hpp"
#include "cli/output/recorded.hpp"
#include "cli/runs/suite.hpp"
#include "cli/runs/suite_evidence.hpp"
#include "report/report.hpp"
#include "runner/interrupt.hpp"
#include "runner/worlds.hpp"

namespace hearsay::cli {
namespace {

void check(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options) {
  if (options.outputs.has_trace() && scenarios.size() > 1)
    throw InputError(fmt::format("--trace works with one scenario, not with {}", scenarios.size()));
  if (options.stop && (scenarios.size() > 1 || options.repeat.value_or(1) > 1 || options.is_repeat_auto))
    throw InputError("--stop-at works with one run of one scenario; --seed chooses the run");
  if ((options.stop || !options.keep.empty()) &&
      std::ranges::all_of(scenarios, [](const auto& each) { return each.programs.command.empty(); })) {
    const std::string why = fmt::format(
        "{}: {} is for programs, and this scenario has no [nodes]; --trace and --html show a run of built-in "
        "nodes",
        scenarios.at(0).file, options.stop ? "--stop-at" : "--keep");
    if (options.stop) throw InputError(why);
    print_notice(why + '\n');
  }
  std::vector<std::string> files;
  for (const scenario::Scenario& scenario : scenarios) {
    if (options.check_determinism && scenario.programs.command.empty() &&
        !runner::world_named(scenario.world).deterministic)
      throw InputError(
          fmt::format("{}: --check-determinism only works in a simulation; add --world sim", scenario.file));
    if (options.check_determinism && scenario.programs.time == "real")
      throw InputError(fmt::format(
          "{}: --check-determinism needs virtual time; remove time = \"real\" from [nodes]", scenario.file));
    if (!scenario.programs.command.empty() && options.overrides.world == "sim")
      throw InputError(fmt::format("{}: programs cannot be simulated; leave out --world sim", scenario.file));
    if (options.page && scenario.world != "live")
      throw InputError(fmt::format("{}: --page only shows runs of world live; {}use --html FILE",
                                   scenario.file,
                                   scenario.programs.command.empty() ? "add --world live, or " : ""));
    std::ranges::move(files_needed_by(scenario), std::back_inserter(files));
  }
  for (const std::string& file : files)
    if (scenarios.size() > 1 && !options.keep.empty() && lies_in(file, options.keep))
      throw InputError(fmt::format("--keep {}: the logs of the suite would replace {}; name another folder",
                                   options.keep, file));
  options.outputs.check(files);
}

scenario::DebugStop stop_of(const std::string& text) {
  if (const auto message = parse_number<std::uint64_t>(text); message > 0U) return {.message = *message};
  if (const std::optional<Duration> at = parse_duration(text)) return {.at = *at};
  throw InputError(
      "--stop-at takes a time, such as 1.5s, or the number of a message in messages.jsonl; not " +
      quote(text));
}

int run(const RunOptions& options) {
  const std::vector<scenario::Scenario> scenarios = load(options.suite(), options.overrides);
  check(scenarios, options);
  for (const scenario::Scenario& scenario : scenarios) print_notices(scenario);
  if (options.dry_run) {
    for (const scenario::Scenario& scenario : scenarios) {
      options.outputs.say_line(heading_of_run(scenario, options));
      check_that_it_fits(scenario, options);
    }
    if (const std::string note = options.note_on_subdirectories(); !note.empty())
      options.outputs.say_line(note);
    return kPass;
  }
  runner::catch_interrupts();
  return run_suite(scenarios, options);
}

}  // namespace

void add_run(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<RunOptions>();
  CLI::App& command = *app.add_subcommand("run", "Run scenarios, and tell whether they pass");
  options->add_suite_to(command);
  options->overrides.add_to(command);
  options->overrides.add_loss_to(command);
  add_repeat(command, options->repeat,
             "Run each scenario exactly N times, with seed, seed + 1, …; default: once, and more often "
             "if about a processor minute can decide its bounds on rates; live nodes get about 30s for that",
             &options->is_repeat_auto);
  add_jobs(command, options->jobs);
  command.add_flag(
      "--check-determinism", options->check_determinism,
      "Run twice with each seed, and show the first event that differs; in sim, and for programs");
  add_duration(command, "--timeout", options->timeout, "Interrupt each scenario after this time");
  command.add_flag("--fail-fast", options->fail_fast, "Stop after the first scenario that does not pass");
  command.add_flag("--page", options->page, "Serve a page that shows a live run while it lasts");
  command.add_flag("--dry-run", options->dry_run, kMeaningOfDryRun);
  command.add_flag("--quiet", options->quiet, "Print only the summary, and no progress");
  for (const report::Format& format : report::formats())
    options->outputs.add_to(command, format.name, format.summary);
  options->outputs.add_to(command, "html", kPageSummary);
  options->outputs.add_trace_to(command);
  options->outputs.add_details_to(
      command, "Also print all metrics, the statistics of each fault, and why checks were skipped");
  add_keep(command, options->keep,
           "Keep the logs, packets and page of a program's first failing run, or else of its first run; for "
           "a suite, of each scenario that does not pass");
  command
      .add_option_function<std::string>(
          "--stop-at", [options](const std::string& text) { options->stop = stop_of(text); },
          "Stop a program's run at this time, or before the message with this number, to attach a debugger")
      ->type_name("TIME|N");
  command.callback([options, &exit_code] {
    exit_code = options->outputs.reporting_errors(options->paths, [&] { return run(*options); });
  });
}

}  // namespace hearsay::cli
