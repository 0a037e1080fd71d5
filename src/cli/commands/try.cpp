// `hearsay try`: runs the fixed tests and the random search on a user's program, and reports which faults it
// survives.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/secret_mask.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/output/environment.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/shards/shards.hpp"
#include "cli/try/probe_program.hpp"
#include "cli/try/try_printer.hpp"
#include "host/used_files.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/mount_date.hpp"
#include "scenario/secret_references.hpp"
#include "scenario/written.hpp"
#include "search/list.hpp"
#include "search/suite/table.hpp"
#include "search/try.hpp"

namespace hearsay::cli {
namespace {

/// Runs the tests and the search on this machine, and returns the exit code.
int try_here(const search::TryPlan& plan, const TryOptions& options, record::SearchRecord record) try {
  runner::LocalRunner local(options.jobs, runner::nobody(), [&] {
    if (plan.shard) host::refuse_changed_build();
  });
  TryPrinter printer(options, plan.program, record);
  search::LocalSearchState trial = search::try_program(local, plan, record, printer);
  if (!options.warning.empty()) return printer.keep_warning();
  search::Counterexample* const failure = trial.first_new();
  if (local.interrupted() && failure != nullptr && !failure->is_examined) {
    const std::shared_ptr<void> undisturbed = printer.undisturbed();
    failure->can_shrink &= trial.has_virtual_time;
    search::examine(local, plan.program, *failure, record.examples.at(failure->bug), printer, 0);
    if (failure->is_examined) printer.examined(*failure, record.examples.at(failure->bug));
  }
  return printer.conclude(trial);
} catch (const CannotRun& error) {
  options.outputs.keep_error(
      search::scenario_of(search::test_named("calm", plan.program, plan.seed), plan.program), error.what());
  throw;
}

/// Runs or resumes one shard. `saved` is the content of the --store file, which may also hold the parts of
/// other shards.
int try_shard(const search::TryPlan& plan, const TryOptions& options, record::SearchRecord saved) {
  const std::uint32_t shard = plan.shard.value().number;
  if (!saved.parts.contains(shard)) return try_here(plan, options, {saved.identity});
  std::erase_if(saved.parts, [&](const auto& each) { return each.first != shard; });
  if (options.time) runner::limit_time(std::max<Duration>(0, *options.time - saved.parts[shard].spent));
  if (!saved.has_finished(shard)) return try_here(plan, options, std::move(saved));

  const TrialOutputs& outputs = options.outputs;
  const report::SearchResult result = {record::summarize(saved, record::SummaryScope::own_part), saved};
  outputs.say(fmt::format("{} has this part already:\n{}", options.store,
                          report::text_of_lines(result.summary.lines, outputs.style())));
  outputs.say(report::summary_of(result.summary, outputs.style()));
  return outputs.conclude(result);
}

int try_on_slurm(const TryOptions& options, const std::vector<std::string>& inputs,
                 record::SearchRecord search) {
  int exit_code = kPass;
  try {
    search_on_slurm(search, options_of(options), options.command, inputs, options.shards);
  } catch (const CannotRun& error) {
    if (search.parts.empty()) throw;
    print_error(fmt::format("cannot run here: {}\n", error.what()));
    exit_code = kCannotRun;
  }
  if (!options.store.empty()) search = with_names_in(options.store, save_search(search, options.store));
  std::vector<record::Reproducer*> failures;
  for (const record::Bug& bug : record::summarize(search).bugs)
    if (bug.is_distinct()) failures.push_back(&search.examples[{bug.category, bug.reproducer.signature}]);
  for (record::Reproducer* failure : failures) failure->directory.clear();
  for (record::Reproducer* failure : failures) options.outputs.keep_scenario(*failure, search.examples);
  options.outputs.say(text_of_search(search, options.outputs.style()));
  for (record::Reproducer* failure : failures)
    if (!runner::interrupted()) options.outputs.keep_run_of(*failure);
  const report::SearchResult result = {record::summarize(search), search};
  options.outputs.say(report::summary_of(result.summary, options.outputs.style()));
  return worse(exit_code, options.outputs.conclude(result));
}

/// Returns a checksum of the description, the command and the options that determine which failures a run can
/// show. [[known]] is left out, since accepting a known failure changes no run.
std::string conditions_of(const search::ProgramUnderTest& program, const TryOptions& options) {
  scenario::Table keys =
      program.file.written ? scenario::without_date_of_mounts(*program.file.written) : scenario::Table();
  keys.erase("known");
  // Hash the actual values of the secrets from --set, not the references that stand for them. Earlier
  // releases did so, and the checksum must still match the ones in their history files (--nights).
  keys = scenario::with_given_secrets(std::move(keys));
  std::string command;
  std::istringstream words(tried_command(options.command));
  // Strip directories, since the program's location may change between nightly searches.
  for (std::string word; words >> word;)
    command += ' ' + (!word.contains('=') ? word.substr(word.rfind('/') + 1) : word);
  return short_checksum(fmt::format("{}\n{} {} {} {} {}", scenario::to_toml(keys), command, program.workload,
                                    program.nodes.value_or(0), program.crash, program.from));
}

int try_program(const TryOptions& options) {
  const std::string command = tried_command(options.command);
  const ShardOptions& shards = options.shards;
  if (!shards.on_slurm) runner::limit_time(options.time);
  host::watch_build();
  if (!options.store.empty()) host::leave_out_of_build(options.store);
  const std::optional<ProbeResult> probed = probe_program(command, options.program);
  if (!probed && runner::was_signalled()) return kInterrupted;
  if (!probed) throw runner::Interrupted();
  const search::ProgramUnderTest& program = probed->program;
  options.outputs.check(probed->files);
  options.outputs.check(files_needed_by(program.file));
  add_variables_to_build(program.file);
  print_heading(command, *probed, options);
  const search::TryPlan plan = {program,
                                options.seed,
                                options.time.has_value(),
                                options.searches() ? options.runs : 0,
                                options.keeps_going,
                                shards.shard,
                                options.warning,
                                conditions_of(program, options),
                                options.only};
  const std::string description =
      program.file.written
          ? scenario::to_toml(scenario::without_date_of_mounts(*program.file.written)) + program.from
          : "";
  const std::uint32_t count = shards.shard      ? shards.shard->count
                              : shards.on_slurm ? shards.tasks.value_or(kUsualTasksOfSearch)
                                                : 1;
  record::SearchRecord search = {{masked_report(command),
                                  masked_report(scenario::concealed_options(options_of(options))),
                                  options.seed, maker_of(description), count}};
  if ((!shards.shard && !shards.on_slurm) || !options.warning.empty())
    return try_here(plan, options, std::move(search));

  if (!options.store.empty()) open_search(search, options.store);
  if (const std::optional<std::string> change = change_since(
          search.identity.build, shards.on_slurm ? MissingFile::is_fine : MissingFile::is_change))
    throw InputError(
        fmt::format("{} belongs to another search: {} since its nodes used it; undo that, or name another "
                    "file with --store",
                    options.store, *change));
  if (shards.shard) return try_shard(plan, options, search);
  std::vector<std::string> inputs = probed->files;
  inputs.append_range(files_needed_by(program.file));
  return try_on_slurm(options, inputs, std::move(search));
}

}  // namespace

void add_try(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<TryOptions>();
  CLI::App& command = *app.add_subcommand(
      "try", "Test your own program: run it as a cluster under faults, and say what it does wrong");
  command.add_flag("--crash", options->program.crash,
                   "Writes must survive a kill, as with durable = true. A Maelstrom program is then killed "
                   "and started again");
  command
      .add_option("--seed", options->seed,
                  "The seed of all random choices, such as which messages are dropped and which faults are "
                  "generated; default: 1")
      ->check(seed_range());
  add_duration(command, "--for", options->time,
               "Let the whole command take this long, by the wall clock. Fixed tests that do not fit make it "
               "inconclusive. A longer search also generates longer faults and more writes");
  command
      .add_option("--runs", options->runs,
                  "Make this many runs of the search; default: as many as a fixed amount of work pays for")
      ->type_name("N")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{999'999}).description(""));
  command
      .add_option("--only", options->only,
                  "Run only the test with this name, such as partition; give it again for more")
      ->type_name("TEST")
      ->transform(search::test_spelled)
      ->allow_extra_args(false);
  command.add_flag("--keep-going", options->keeps_going,
                   "After a failure, keep the kinds of fault that it needs, so that every test runs");
  command
      .add_option(
          "--warning", options->warning,
          "Search until this warning comes, and keep its run in a folder; default of --keep: hearsay-warning")
      ->type_name("SIGNATURE");
  options->program.add_to(command);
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
      "must get all writes, and know who is alive. In virtual time, they may take five minutes for that.");
  command.prefix_command();  // The words after the program are passed to the program.
  command.callback([options, &command, &exit_code] {
    complete_options(*options, command);
    exit_code = options->outputs.reporting_errors(options->command, [&] { return try_program(*options); });
  });
}

}  // namespace hearsay::cli
