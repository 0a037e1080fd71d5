// `hearsay try`: which faults a user's program survives, in some seconds.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/described.hpp"
#include "cli/exit_code.hpp"
#include "cli/kept_run.hpp"
#include "cli/print.hpp"
#include "cli/search_parts.hpp"
#include "cli/shards.hpp"
#include "cli/shell_command.hpp"
#include "cli/subject.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/ladder.hpp"
#include "questions/try/servers.hpp"
#include "questions/try/try.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"

namespace hearsay::cli {
namespace {

struct TryOptions {
  SubjectOptions subject;
  std::uint64_t seed = 1;
  std::optional<Duration> time;  // to look for failures
  std::vector<std::string> command;
  TrialOutputs outputs;
  std::uint32_t jobs = runner::processors();
  ShardOptions shards;
  std::string store;
  bool keeps_failure = true;
  bool has_late_options = false;
};

/// The command for the shell.
std::string command_of(const std::vector<std::string>& words) {
  if (words.empty()) throw InputError("which program? For example: hearsay try ./my-node");
  if (words[0].starts_with('-'))
    throw InputError(fmt::format("try: there is no option {}; --help lists all options", quote(words[0])));
  return checked_command(joined_command(words));
}

/// Words after the program are its own. `NEW --from OLD` is the one exception, if OLD names a program or a
/// file.
void take_old_release(TryOptions& options) {
  std::vector<std::string> words = options.command;
  if (words.size() == 2 && words[1].starts_with("--from="))
    words = {words[0], "--from", words[1].substr(words[1].find('=') + 1)};
  if (words.size() != 3 || words[1] != "--from" || !options.subject.from.empty() ||
      !names_a_program(words[2]))
    return;
  options.subject.from = words[2];
  options.command.resize(1);
}

/// The options that the user gave, as text.
std::string options_of(const TryOptions& options) {
  return options.subject.options() + (options.subject.crash ? " --crash" : "") +
         (options.seed == 1 ? "" : fmt::format(" --seed {}", options.seed)) +
         (options.time ? " --for " + format_duration(*options.time) : "");
}

/// Warns of options of `try` that stand after the program, which therefore gets them. Returns whether there
/// are any.
bool warn_of_late_options(const TryOptions& options, const CLI::App& command) {
  const std::vector<std::string>& words = options.command;
  std::string late;
  std::string program = " " + shell_word(words[0]);
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string name = words[i].substr(0, words[i].find('='));
    const CLI::Option* const option = name.starts_with("--") ? command.get_option_no_throw(name) : nullptr;
    const bool is_late = option != nullptr && option->count() == 0 && name != "--help";
    (is_late ? late : program) += " " + shell_word(words[i]);
    if (is_late && name == words[i] && name != "--crash" && i + 1 < words.size())
      late += " " + shell_word(words[++i]);
  }
  if (late.empty()) return false;
  options.outputs.say(
      report::wrapped(
          fmt::format(
              "! Your program gets{}, as all words after its name. If that is meant for Hearsay, run:", late),
          2, columns_of(1)) +
      fmt::format("\n  {} try{}{}{}\n\n", program_name(), options_of(options), late, program));
  return true;
}

/// Prints each result when it is known, and adds it to the report.
class TryPrinter final : public questions::TryListener {
 public:
  using Searched = std::function<void(std::uint64_t rounds, std::uint64_t survived)>;

  TryPrinter(const TrialOutputs& outputs, report::Tried& tried, Searched on_searched = {})
      : outputs_(outputs), tried_(tried), on_searched_(std::move(on_searched)) {}

 private:
  void searched(std::uint64_t rounds, std::uint64_t survived) override {
    if (on_searched_) on_searched_(rounds, survived);
  }

  void progress(const std::string& line) override { progress_line().progress(line); }

  void takes_long(const std::string& time) override {
    progress("");
    tell(fmt::format("this program is slow: the other tests may take {}\n", time));
  }

  void found(const questions::TryLine& line) override {
    progress("");
    using End = report::Tried::Row::End;
    constexpr std::array kEnds = {End::passed, End::failed, End::untested, End::warning};
    tried_.rows.push_back({kEnds.at(static_cast<std::size_t>(line.kind)), line.name, line.text});
    outputs_.say(text_of_row(tried_.rows.back()));
  }

  const TrialOutputs& outputs_;
  report::Tried& tried_;
  Searched on_searched_;
};

std::string command_to_repeat(const questions::Attempt& failed, const questions::Subject& subject,
                              const TryOptions& options) {
  const questions::Attempt written = questions::attempt_named(failed.name, subject, failed.seed);
  std::string with = shell_word(failed.name) + options.subject.options();
  if (subject.crash && failed.name != "crash") with += " --crash";
  if (failed.seed != 1) with += fmt::format(" --seed {}", failed.seed);
  std::string settings;
  if (failed.deadline != written.deadline)
    settings += " --set publish.deadline=" + format_duration(failed.deadline);
  const Duration quiet = failed.clients.quiet.value_or(questions::kUsualQuiet);
  if (quiet != written.clients.quiet.value_or(questions::kUsualQuiet))
    settings += " --set clients.quiet=" + format_duration(quiet);
  return fmt::format("{0} init --node {1} --with {2} - > try.toml && {0} run try.toml{3}", program_name(),
                     shell_word(command_of(options.command)), with, settings);
}

void print_blame(const questions::Blame& blame, const TrialOutputs& outputs, report::Tried& tried) {
  std::vector<std::string>& lines = tried.thresholds = blame.thresholds;
  if (blame.waited)
    lines.push_back(fmt::format("waiting does not help: it still fails after {} without faults",
                                format_duration(*blame.waited)));
  if (blame.beyond)
    lines.push_back(blame.beyond->empty() ? "that is no more than Maelstrom can do"
                                          : "that is more than Maelstrom would do: " + *blame.beyond);
  if (!blame.also.empty() && blame.beyond && !blame.beyond->empty())
    lines.back() += fmt::format("; but Maelstrom can do \"{}\"", blame.also);
  if (!lines.empty())
    outputs.say(fmt::format("\nhow much it takes to fail like \"{}\":\n", blame.attempt.name));
  for (const std::string& line : lines) outputs.say("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  if (!blame.smallest) return;
  tried.story = blame.smallest->story;
  outputs.say(fmt::format("\nthe smallest run that fails like \"{}\":\n", blame.attempt.name));
  for (const std::string& line : blame.smallest->story) outputs.say("  " + line + '\n');
}

void print_loss(const questions::Blame& loss, const std::string& to_repeat, const TrialOutputs& outputs) {
  outputs.say(
      "\n" +
      report::wrapped(fmt::format("The program does not promise that versions arrive, so a loss is no "
                                  "failure. How much it takes to lose some, as in \"{}\":",
                                  loss.attempt.name),
                      0, columns_of(1)) +
      '\n');
  for (const std::string& line : loss.thresholds)
    outputs.say("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  outputs.say("to repeat: " + to_repeat + '\n');
}

std::string heading_of(const std::string& command, const Probed& probed) {
  const questions::Subject& subject = probed.subject;
  std::string heading = fmt::format("{}: a program for Maelstrom's \"{}\"", command, subject.workload);
  if (const auto& server = subject.server)
    heading = fmt::format("{}: a server with {}, on a virtual network", command,
                          !server->has_members   ? "versions"
                          : server->has_versions ? "versions and members"
                                                 : "members");
  for (const std::string& other : probed.other_workloads)
    heading += fmt::format("; it also solves \"{0}\": to test that, add --workload {0}", other);
  return heading;
}

std::string without_blame(const questions::Trial& trial, bool advises_crash) {
  const std::string runs = trial.has_virtual_time ? fmt::format(" in {} runs", trial.runs) : "";
  const std::string untested =
      trial.untested.empty() ? ""
                             : fmt::format(", but not all was tested: {}", fmt::join(trial.untested, ", "));
  return fmt::format("\nNo failure was found{}{}.{}\n", runs, untested,
                     advises_crash ? " To kill nodes as well, add --crash." : "");
}

/// Prints what a trial has found, and adds it to `tried`. Returns the scenario of its failure, if it has one.
std::string tell_trial(const questions::Trial& trial, const questions::Subject& subject,
                       const TryOptions& options, report::Tried& tried) {
  const TrialOutputs& outputs = options.outputs;
  if (trial.loss) print_loss(*trial.loss, command_to_repeat(trial.loss->attempt, subject, options), outputs);
  const bool may_crash = !subject.server || (subject.server->has_versions && !subject.server->has_members &&
                                             !subject.server->one_process);
  tried.runs = trial.runs;
  if (!trial.blame) {
    outputs.say(without_blame(trial, may_crash && !subject.crash && !options.has_late_options));
    if (!trial.untested.empty()) tried.verdict = verdict::Verdict::inconclusive;
    return "";
  }
  const questions::Blame& blame = *trial.blame;
  tried.verdict = verdict::Verdict::fail;
  print_blame(blame, outputs, tried);
  std::string toml = blame.smallest ? blame.smallest->toml : questions::toml_of(blame.attempt, subject);
  if (options.keeps_failure && blame.has_run) outputs.keep_failure(toml, tried);
  if (options.shards.shard) tried.kind = blame.kind;
  tried.repeat = command_to_repeat(blame.attempt, subject, options);
  outputs.say("\nto repeat: " + tried.repeat + "\n");
  return toml;
}

int try_here(const questions::TryPlan& plan, const TryOptions& options, report::Tried tried) {
  runner::LocalRunner local(options.jobs);
  TryPrinter printer(options.outputs, tried);
  const questions::Trial trial = questions::try_program(local, plan, printer);
  if (local.interrupted()) return kInterrupted;
  tell_trial(trial, plan.subject, options, tried);
  return options.outputs.conclude(tried);
}

/// Saves how far it has come, so that the same command goes on from there.
int try_shard(questions::TryPlan plan, const TryOptions& options, report::Search search) {
  using Clock = std::chrono::steady_clock;
  plan.shard = options.shards.shard;
  report::SearchPart& part = search.parts[plan.shard.value().number];
  if (part.is_finished) {
    options.outputs.say(fmt::format("{} has this part already:\n", options.store));
    for (const report::Tried::Row& row : part.tried.rows) options.outputs.say(text_of_row(row));
    if (!part.tried.repeat.empty()) options.outputs.say("\nto repeat: " + part.tried.repeat + "\n");
    return options.outputs.conclude(part.tried);
  }
  const report::SearchPart before = part;
  plan.rounds_before = before.rounds;
  plan.time = std::max<Duration>(0, plan.time - before.spent);
  const Clock::time_point begin = Clock::now();
  Clock::time_point next_save = begin;
  report::Tried tried = {"try", search.program, options.seed};
  TryPrinter printer(options.outputs, tried, [&](std::uint64_t rounds, std::uint64_t survived) {
    part.rounds = rounds;
    part.survived = before.survived + survived;
    part.spent = before.spent + (Clock::now() - begin) / std::chrono::microseconds(1);
    if (Clock::now() < next_save) return;
    save_search(search, options.store);
    next_save = Clock::now() + std::chrono::seconds(10);
  });
  runner::LocalRunner local(options.jobs);
  const questions::Trial trial = questions::try_program(local, plan, printer);
  if (!local.interrupted()) {
    part.scenario = tell_trial(trial, plan.subject, options, tried);
    tried.runs += before.survived;
    part.tried = tried;
    part.is_finished = true;
  }
  save_search(search, options.store);
  return options.outputs.conclude(tried);
}

int try_on_slurm(const TryOptions& options, report::Search search) {
  int exit_code = kPass;
  try {
    search_on_slurm(search, options.command, options.shards);
  } catch (const CannotRun& error) {
    if (search.parts.empty()) throw;
    complain(fmt::format("cannot run here: {}\n", error.what()));
    exit_code = kCannotRun;
  }
  options.outputs.say(text_of_search(search));
  if (!options.store.empty()) save_search(search, options.store);
  report::Tried tried = search.merged();
  if (const auto failures = search.failures(); !failures.empty() && !runner::interrupted())
    options.outputs.keep_failure(failures.front()->scenario, tried);
  return worse(exit_code, options.outputs.conclude(tried));
}

int try_program(const TryOptions& options, const std::string& hearsay) {
  const std::string command = command_of(options.command);
  const ShardOptions& shards = options.shards;
  const std::optional<Probed> probed = probe_subject(command, options.subject);
  if (!probed) return kInterrupted;
  const questions::Subject& subject = probed->subject;
  std::string heading = heading_of(command, *probed);
  if (!subject.from.empty()) heading += "; the old release is " + options.subject.from;
  options.outputs.say(report::wrapped(heading, 2, columns_of(1)) + "\n\n");
  questions::TryPlan plan = {subject, options.seed};
  plan.time = options.time.value_or(plan.time);
  if (!options.time)
    plan.least_rounds = subject.server ? questions::kLeastRoundsOfServers : questions::kRoundsOfALap;
  if (!shards.shard && !shards.on_slurm) return try_here(plan, options, {"try", command, options.seed});
  report::Search search = {command, options_of(options), options.seed,
                           maker_of(hearsay, {command, subject.command, subject.from}),
                           shards.shard ? shards.shard->count : shards.tasks.value_or(kUsualTasksOfSearch)};
  if (!options.store.empty()) open_search(search, options.store);
  return shards.shard ? try_shard(plan, options, std::move(search))
                      : try_on_slurm(options, std::move(search));
}

/// Throws InputError.
void complete_options(TryOptions& options, const CLI::App& command) {
  options.command = command.remaining();
  take_old_release(options);
  command_of(options.command);
  const ShardOptions& shards = options.shards;
  if (!options.store.empty() && !shards.shard && !shards.on_slurm)
    throw InputError("--store needs --shard or --on; for the result of one machine, use --json");
  if (options.store.empty() && shards.shard) options.store = shards.part_file("try", ".json");
  options.keeps_failure = !shards.shard || command.count("--keep") > 0;
  options.outputs.check(options.store.empty() ? std::vector<std::string>() : std::vector{options.store});
  options.has_late_options = warn_of_late_options(options, command);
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
  add_duration(command, "--for", options->time,
               "Search for this long; a longer search also draws longer faults and more writes; default: "
               "10s, and at least 11 runs, or 2 of a server");
  options->subject.add_to(command);
  add_jobs(command, options->jobs);
  options->outputs.add_to(command);
  options->shards.add_to(command,
                         std::to_string(kUsualTasksOfSearch) + "; each searches as long as --for says");
  command
      .add_option("--store", options->store,
                  "The file for the part of a shard; default: try.K-of-N.json. With --on: for all parts")
      ->type_name("FILE")
      ->group("Many machines");
  command.footer(
      "Write the program and its arguments after the options: hearsay try ./my-node. The program speaks "
      "Maelstrom's protocol, which is JSON lines on standard input and output. Or it is a known server: "
      "serf, consul or "
      "redis-server. Or it is a scenario file, whose [nodes] describes the program. After the last fault, "
      "all nodes "
      "must get all versions, and know who is alive. In virtual time, they may take five minutes for that.");
  command.prefix_command();  // the words after the program are its own arguments
  command.callback([options, program, &command, &exit_code] {
    complete_options(*options, command);
    exit_code = try_program(*options, program);
  });
}

}  // namespace hearsay::cli
