// `hearsay try`: which faults a user's program survives, in some seconds.

#include <fmt/format.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/print.hpp"
#include "cli/shell_command.hpp"
#include "host/guard.hpp"
#include "programs/probe.hpp"
#include "questions/ladder.hpp"
#include "questions/try.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"

namespace hearsay::cli {
namespace {

struct TryOptions {
  bool crash = false;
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

/// Prints each result when it is known.
class TryPrinter final : public questions::TryListener {
  void progress(const std::string& line) override { progress_line().progress(line); }

  void found(const questions::TryLine& line) override {
    constexpr std::array kSigns = {"✓", "✗", "–", "!"};
    progress("");
    print(fmt::format("  {}  {:<14}{}\n", kSigns.at(static_cast<std::size_t>(line.kind)), line.name,
                      report::wrapped(line.text, 19, columns_of(1))));
  }
};

int conclude(const questions::Trial& trial, const questions::TryPlan& plan) {
  const std::string runs = trial.has_virtual_time ? fmt::format(" in {} runs", trial.runs) : "";
  if (!trial.failed) {
    if (plan.workload == "g-counter")
      print("\nIf it uses seq-kv: Hearsay never returns old values from it, but Maelstrom does.");
    const std::string untested =
        trial.untested.empty() ? ""
                               : fmt::format(", but not all was tested: {}", fmt::join(trial.untested, ", "));
    print(fmt::format("\nNo failure was found{}{}.{}\n", runs, untested,
                      plan.crash ? "" : " To kill nodes as well, add --crash."));
    return trial.untested.empty() ? kPass : kInconclusive;
  }
  const scenario::Scenario& first = *trial.failed;
  if (trial.smallest) {
    print(fmt::format("\nthe smallest run that fails like \"{}\":\n", first.name));
    for (const std::string& line : trial.smallest->story) print("  " + line + '\n');
  }
  const std::string seed = first.seed == 1 ? "" : fmt::format(" --seed {}", first.seed);
  const std::string deadline = first.publish.deadline == questions::kPatience
                                   ? ""
                                   : " --set publish.deadline=" + format_duration(first.publish.deadline);
  print(fmt::format("\nto repeat: {} init --node {} --with {}{}{} - > try.toml && {} run try.toml{}\n",
                    program_name(), shell_word(plan.command), shell_word(first.name),
                    plan.crash && first.name == questions::kMixed ? " --crash" : "", seed, program_name(),
                    deadline));
  return kFailed;
}

int try_program(const TryOptions& options) {
  const std::string command = command_of(options.command);
  host::be_guarded();
  runner::catch_interrupts();
  const programs::Found found = programs::probe({.command = command, .is_interrupted = runner::interrupted});
  if (found.interrupted) return kInterrupted;
  if (found.workloads.empty()) throw CannotRun(found.why_not + why_it_may_not_start(command));
  const std::string heading =
      fmt::format("{}: a program for Maelstrom's \"{}\"", command, found.workloads[0]);
  print(report::wrapped(heading, 2, columns_of(1)) + "\n\n");
  const questions::TryPlan plan = {command, found.workloads[0], options.crash, options.seed,
                                   options.time.value_or(10 * kSecond)};
  runner::LocalRunner local;
  TryPrinter printer;
  const questions::Trial trial = questions::try_program(local, plan, printer);
  return local.interrupted() ? kInterrupted : conclude(trial, plan);
}

}  // namespace

void add_try(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<TryOptions>();
  CLI::App& command = *app.add_subcommand(
      "try", "Test your own program: run it as five nodes under faults, and say what it does wrong");
  command.add_flag("--crash", options->crash,
                   "Also kill nodes and start them again: for programs that write to disk");
  command.add_option("--seed", options->seed, "Another seed drops other messages, and mixes other faults")
      ->capture_default_str();
  add_duration(command, "--for", options->time,
               "Test for this long, with a new seed each time; default: 10s");
  command.footer(
      "Write the program and its arguments after the options: hearsay try ./my-node. The program must speak "
      "Maelstrom's protocol, which is JSON lines on standard input and output, and solve broadcast, g-set or "
      "g-counter. About 20 s after the last fault, all nodes must have all versions.");
  command.prefix_command();  // the words after the program are its own arguments
  command.callback([options, &command, &exit_code] {
    options->command = command.remaining();
    exit_code = try_program(*options);
  });
}

}  // namespace hearsay::cli
