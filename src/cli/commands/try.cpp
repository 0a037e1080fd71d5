// `hearsay try`: which faults a user's program survives, in some seconds.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/print.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/shards/shards.hpp"
#include "cli/try/subject.hpp"
#include "cli/try/try_printer.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/try.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

/// `part` is null unless this is a shard.
int try_here(const questions::TryPlan& plan, const TryOptions& options, const report::Search& search,
             report::Tried earlier, ShardPart* part) {
  earlier.command = "try";
  earlier.program = search.program;
  earlier.seed = search.seed;
  earlier.options = search.options;
  earlier.build = search.maker;
  runner::LocalRunner local(options.jobs);
  TryPrinter printer(options, plan.subject, std::move(earlier), part);
  questions::Trial trial = questions::try_program(local, plan, printer);
  if (!options.warning.empty()) return printer.keep_warning();
  questions::Counterexample* const failure = trial.first_new();
  if (local.interrupted() && failure != nullptr && !failure->is_examined) {
    options.outputs.save(printer.update(trial));
    tell("\ninterrupted; the failure still gets its story and its logs, unless you interrupt again\n");
    const runner::Undisturbed undisturbed;
    failure->can_shrink &= trial.has_virtual_time;
    questions::examine(local, plan.subject, *failure, printer, 0);
  }
  const report::Tried& tried = printer.update(trial);
  printer.conclude(trial);
  const int exit_code = options.outputs.conclude(tried);
  if (part != nullptr) part->save(tried, trial.has_stopped || !local.interrupted());
  return exit_code;
}

int try_shard(questions::TryPlan plan, const TryOptions& options, const report::Search& search) {
  ShardPart part(search, plan.shard.value(), options.store);
  report::Tried earlier = part.earlier().tried;
  if (part.earlier().is_finished) {
    options.outputs.say(fmt::format("{} has this part already:\n", options.store));
    for (const report::Tried::Row& row : earlier.rows)
      options.outputs.say(report::text_of_row(row, options.outputs.style()));
    if (const auto* failure = earlier.first_new())
      options.outputs.say("\nto repeat: " + failure->repeat + "\n");
    options.outputs.say(report::summary_of(earlier, options.outputs.style()));
    return options.outputs.conclude(earlier);
  }
  plan.rounds_before = part.earlier().rounds;
  if (plan.time) plan.time = std::max<Duration>(0, *plan.time - part.earlier().spent);
  return try_here(plan, options, search, std::move(earlier), &part);
}

int try_on_slurm(const TryOptions& options, const std::vector<std::string>& inputs, report::Search search) {
  int exit_code = kPass;
  try {
    search_on_slurm(search, options.command, inputs, options.shards);
  } catch (const CannotRun& error) {
    if (search.parts.empty()) throw;
    complain(fmt::format("cannot run here: {}\n", error.what()));
    exit_code = kCannotRun;
  }
  if (!options.store.empty()) save_search(search, options.store);
  report::Tried tried = merged_in(search, options.store);
  for (report::Tried::Failure& failure : tried.failures)
    if (failure.is_new()) options.outputs.keep_scenario(failure, tried);
  options.outputs.say(text_of_search(search, tried, options.outputs.style()));
  for (report::Tried::Failure& failure : tried.failures)
    if (failure.is_new() && !runner::interrupted()) options.outputs.keep_run_of(failure);
  options.outputs.say(report::summary_of(tried, options.outputs.style()));

  return worse(exit_code, options.outputs.conclude(tried));
}

int try_program(const TryOptions& options, const std::string& hearsay) {
  const std::string command = tried_command(options.command);
  const ShardOptions& shards = options.shards;
  const std::optional<Probed> probed = probe_subject(command, options.subject);
  if (!probed) return kInterrupted;
  const questions::Subject& subject = probed->subject;
  tell_heading(command, *probed, options);
  const questions::TryPlan plan = {
      subject, options.seed,   options.time, options.runs, options.keeps_going, shards.shard,
      0,       options.warning};
  const std::vector commands = {command, subject.command, subject.from};
  const std::string description =
      subject.file.written ? scenario::to_toml(*subject.file.written) + subject.from : "";
  report::Search search = {command, options_of(options), options.seed,
                           maker_of(hearsay, commands, "", description),
                           shards.shard ? shards.shard->count : shards.tasks.value_or(kUsualTasksOfSearch)};
  if ((!shards.shard && !shards.on_slurm) || !options.warning.empty())
    return try_here(plan, options, search, {}, nullptr);

  if (!options.store.empty()) open_search(search, options.store);
  if (shards.shard) return try_shard(plan, options, search);
  std::vector<std::string> inputs = probed->files;
  for (const std::filesystem::path& file : program_files(commands)) inputs.push_back(file);
  return try_on_slurm(options, inputs, std::move(search));
}

}  // namespace

void add_try(CLI::App& app, int& exit_code, const std::string& program) {
  auto options = std::make_shared<TryOptions>();
  CLI::App& command = *app.add_subcommand(
      "try", "Test your own program: run it as a cluster under faults, and say what it does wrong");
  command.add_flag("--crash", options->subject.crash,
                   "Also kill nodes and start them again: for programs that write to disk");
  command.add_option("--seed", options->seed, "Another seed drops other messages, and draws other faults")
      ->capture_default_str();
  add_duration(
      command, "--for", options->time,
      "Search for this long, by the wall clock; a longer search also draws longer faults and more writes");
  command
      .add_option("--runs", options->runs,
                  "Make this many runs of the search; default: as many as a fixed amount of work pays for")
      ->type_name("N")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{999'999}).description(""));
  command.add_flag("--keep-going", options->keeps_going,
                   "Search on after a failure, and keep a folder for each signature");
  command
      .add_option(
          "--warning", options->warning,
          "Search until this warning comes, and keep its run in a folder; default of --keep: hearsay-warning")
      ->type_name("SIGNATURE");
  options->subject.add_to(command);
  add_jobs(command, options->jobs);
  options->outputs.add_all_to(command, true);
  options->shards.add_to(
      command, std::to_string(kUsualTasksOfSearch) + "; each searches as long as --for or --runs says");
  command
      .add_option("--store", options->store,
                  "The file for the part of a shard; default: try.K-of-N.json. With --on: for all parts")
      ->type_name("FILE")
      ->group("Many machines");
  command.footer(
      "Write options before the program, which gets all words after its name. After the last fault, all "
      "nodes "
      "must get all versions, and know who is alive. In virtual time, they may take five minutes for that.");
  command.prefix_command();  // the words after the program are its own arguments
  command.callback([options, program, &command, &exit_code] {
    complete_options(*options, command);
    exit_code = try_program(*options, program);
  });
}

}  // namespace hearsay::cli
