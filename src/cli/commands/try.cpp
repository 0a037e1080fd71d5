// `hearsay try`: which faults a user's program survives, in some seconds.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/described.hpp"
#include "cli/exit_code.hpp"
#include "cli/print.hpp"
#include "cli/shell_command.hpp"
#include "cli/subject.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/ladder.hpp"
#include "questions/try/servers.hpp"
#include "questions/try/try.hpp"
#include "report/table.hpp"
#include "runner/local.hpp"

namespace hearsay::cli {
namespace {

struct TryOptions {
  SubjectOptions subject;
  std::uint64_t seed = 1;
  std::optional<Duration> time;  // to look for failures
  std::vector<std::string> command;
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
  print(
      report::wrapped(
          fmt::format(
              "! Your program gets{}, as all words after its name. If that is meant for Hearsay, run:", late),
          2, columns_of(1)) +
      fmt::format("\n  {} try{}{}{}\n\n", program_name(), options_of(options), late, program));
  return true;
}

/// Prints each result when it is known.
class TryPrinter final : public questions::TryListener {
  void progress(const std::string& line) override { progress_line().progress(line); }

  void takes_long(const std::string& time) override {
    progress("");
    tell(fmt::format("this program is slow: the other tests may take {}\n", time));
  }

  void found(const questions::TryLine& line) override {
    constexpr std::array kSigns = {"✓", "✗", "–", "!"};
    progress("");
    print(fmt::format("  {}  {:<14}{}\n", kSigns.at(static_cast<std::size_t>(line.kind)), line.name,
                      report::wrapped(line.text, 19, columns_of(1))));
  }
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

void print_blame(const questions::Blame& blame) {
  std::vector<std::string> lines = blame.thresholds;
  if (blame.waited)
    lines.push_back(fmt::format("waiting does not help: it still fails after {} without faults",
                                format_duration(*blame.waited)));
  if (blame.beyond)
    lines.push_back(blame.beyond->empty() ? "that is no more than Maelstrom can do"
                                          : "that is more than Maelstrom would do: " + *blame.beyond);
  if (!blame.also.empty() && blame.beyond && !blame.beyond->empty())
    lines.back() += fmt::format("; but Maelstrom can do \"{}\"", blame.also);
  if (!lines.empty()) print(fmt::format("\nhow much it takes to fail like \"{}\":\n", blame.attempt.name));
  for (const std::string& line : lines) print("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  if (!blame.smallest) return;
  print(fmt::format("\nthe smallest run that fails like \"{}\":\n", blame.attempt.name));
  for (const std::string& line : blame.smallest->story) print("  " + line + '\n');
}

void print_loss(const questions::Blame& loss, const std::string& to_repeat) {
  print("\n" +
        report::wrapped(fmt::format("The program does not promise that versions arrive, so a loss is no "
                                    "failure. How much it takes to lose some, as in \"{}\":",
                                    loss.attempt.name),
                        0, columns_of(1)) +
        '\n');
  for (const std::string& line : loss.thresholds)
    print("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  print("to repeat: " + to_repeat + '\n');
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

int conclude_without_blame(const questions::Trial& trial, bool advises_crash) {
  const std::string runs = trial.has_virtual_time ? fmt::format(" in {} runs", trial.runs) : "";
  const std::string untested =
      trial.untested.empty() ? ""
                             : fmt::format(", but not all was tested: {}", fmt::join(trial.untested, ", "));
  print(fmt::format("\nNo failure was found{}{}.{}\n", runs, untested,
                    advises_crash ? " To kill nodes as well, add --crash." : ""));
  return trial.untested.empty() ? kPass : kInconclusive;
}

int try_program(const TryOptions& options, const CLI::App& app) {
  const std::string command = command_of(options.command);
  const bool has_late_options = warn_of_late_options(options, app);
  const std::optional<Probed> probed = probe_subject(command, options.subject);
  if (!probed) return kInterrupted;
  const questions::Subject& subject = probed->subject;
  std::string heading = heading_of(command, *probed);
  if (!subject.from.empty()) heading += "; the old release is " + options.subject.from;
  print(report::wrapped(heading, 2, columns_of(1)) + "\n\n");
  questions::TryPlan plan = {subject, options.seed};
  plan.time = options.time.value_or(plan.time);
  if (!options.time)
    plan.least_rounds = subject.server ? questions::kLeastRoundsOfServers : questions::kRoundsOfALap;
  runner::LocalRunner local;
  TryPrinter printer;
  const questions::Trial trial = questions::try_program(local, plan, printer);
  if (local.interrupted()) return kInterrupted;
  if (trial.loss) print_loss(*trial.loss, command_to_repeat(trial.loss->attempt, subject, options));
  const bool may_crash = !subject.server || (subject.server->has_versions && !subject.server->has_members &&
                                             !subject.server->one_process);
  if (!trial.blame) return conclude_without_blame(trial, may_crash && !subject.crash && !has_late_options);
  print_blame(*trial.blame);
  print("\nto repeat: " + command_to_repeat(trial.blame->attempt, subject, options) + "\n");
  return kFailed;
}

}  // namespace

void add_try(CLI::App& app, int& exit_code) {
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
  command.footer(
      "Write the program and its arguments after the options: hearsay try ./my-node. The program speaks "
      "Maelstrom's protocol, which is JSON lines on standard input and output. Or it is a known server: "
      "serf, consul or "
      "redis-server. Or it is a scenario file, whose [nodes] describes the program. After the last fault, "
      "all nodes "
      "must get all versions, and know who is alive. In virtual time, they may take five minutes for that.");
  command.prefix_command();  // the words after the program are its own arguments
  command.callback([options, &command, &exit_code] {
    options->command = command.remaining();
    take_old_release(*options);
    exit_code = try_program(*options, command);
  });
}

}  // namespace hearsay::cli
