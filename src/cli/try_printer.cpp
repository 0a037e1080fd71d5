#include "cli/try_printer.hpp"

#include <fmt/format.h>

#include <array>
#include <vector>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/print.hpp"
#include "cli/search_parts.hpp"
#include "cli/shell_command.hpp"
#include "faults/kinds.hpp"
#include "questions/try/coverage.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/suite.hpp"
#include "report/table.hpp"

namespace hearsay::cli {
namespace {

std::string command_to_repeat(const questions::TestCase& failed, const questions::Subject& subject,
                              const TryOptions& options) {
  const questions::TestCase written = questions::test_named(failed.name, subject, failed.seed);
  std::string with = shell_word(failed.name) + options.subject.options();
  if (subject.crash && failed.name != "crash") with += " --crash";
  if (failed.seed != 1) with += fmt::format(" --seed {}", failed.seed);
  std::string settings;
  if (failed.deadline != written.deadline)
    settings += " --set publish.deadline=" + format_duration(failed.deadline);
  const Duration quiet = failed.clients.quiet.value_or(questions::kUsualQuiet);
  if (quiet != written.clients.quiet.value_or(questions::kUsualQuiet))
    settings += " --set clients.quiet=" + format_duration(quiet);
  if (failed.versions != written.versions)
    settings += fmt::format(" --set publish.versions={}", failed.versions);
  if (failed.length > 0 && questions::length_of_run(failed) != questions::length_of_run(written))
    settings += " --set run.length=" + format_duration(questions::length_of_run(failed));
  for (std::size_t i = 0; i < std::min(failed.faults.size(), written.faults.size()); ++i) {
    const questions::PlannedFault& fault = failed.faults[i];
    const auto set = [&](std::string_view key, std::optional<Duration> time, std::optional<Duration> usual) {
      if (time && time != usual && !key.empty())
        settings +=
            " --set " + shell_word(fmt::format("fault.{}.{}={}", fault.name, key, format_duration(*time)));
    };
    set("at", fault.at, written.faults[i].at);
    set(faults::kind_named(fault.kind).length_key, fault.length, written.faults[i].length);
  }
  const std::string command = tried_command(options.command);
  std::string file = "hearsay-repeat.toml";  // the shell empties it, so it must not be an input
  while ((command + with).find(file) != std::string::npos) file.insert(file.rfind('.'), "-again");
  return fmt::format("{0} init --node {1} --with {2} - > {4} && {0} run {4}{3}", program_name(),
                     shell_word(command), with, settings, file);
}

void print_failure(const questions::Counterexample& failure, const TrialOutputs& outputs,
                   report::Tried& tried) {
  std::vector<std::string>& lines = tried.thresholds = failure.thresholds;
  if (failure.waited)
    lines.push_back(fmt::format("waiting does not help: it still fails after {} without faults",
                                format_duration(*failure.waited)));
  if (failure.beyond)
    lines.push_back(failure.beyond->empty() ? "that is no more than Maelstrom can do"
                                            : "that is more than Maelstrom would do: " + *failure.beyond);
  if (!failure.also.empty() && failure.beyond && !failure.beyond->empty())
    lines.back() += fmt::format("; but Maelstrom can do \"{}\"", failure.also);
  if (!lines.empty())
    outputs.say(fmt::format("\nhow much it takes to fail like \"{}\":\n", failure.test.name));
  for (const std::string& line : lines) outputs.say("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  if (!failure.smallest) return;
  tried.story = failure.smallest->story;
  outputs.say(fmt::format("\nthe smallest run that fails like \"{}\":\n", failure.test.name));
  for (const std::string& line : failure.smallest->story) outputs.say("  " + line + '\n');
}

void print_loss(const questions::Counterexample& loss, const std::string& to_repeat,
                const TrialOutputs& outputs) {
  outputs.say(
      "\n" +
      report::wrapped(fmt::format("The program does not promise that versions arrive, so a loss is no "
                                  "failure. How much it takes to lose some, as in \"{}\":",
                                  loss.test.name),
                      0, columns_of(1)) +
      '\n');
  for (const std::string& line : loss.thresholds)
    outputs.say("  " + report::wrapped(line, 4, columns_of(1)) + '\n');
  outputs.say("to repeat: " + to_repeat + '\n');
}

std::string without_failure(const questions::Trial& trial, const questions::Subject& subject) {
  std::string text =
      '\n' + report::wrapped(questions::what_was_covered(trial, subject), 0, columns_of(1)) + '\n';
  const std::vector<questions::Gap> gaps = questions::gaps_of(trial, subject);
  if (!gaps.empty()) text += "Not tested:\n";
  for (const questions::Gap& gap : gaps)
    text +=
        "  " + report::wrapped(fmt::format("{}: needs {}", gap.what, gap.remedy), 4, columns_of(1)) + '\n';
  const std::string runs = trial.has_virtual_time ? fmt::format(" in {} runs", trial.runs) : "";
  const std::string untested =
      trial.untested.empty() ? ""
                             : fmt::format(", but not all was tested: {}", fmt::join(trial.untested, ", "));
  return text + fmt::format("\nNo failure was found{}{}.\n", runs, untested);
}

}  // namespace

void TryPrinter::searched(std::uint64_t rounds, std::uint64_t survived) {
  if (on_searched_) on_searched_(rounds, survived);
}

void TryPrinter::progress(const std::string& line) { heartbeat_.set(line); }

void TryPrinter::takes_long(const std::string& sentence) {
  heartbeat_.between([&] { tell(sentence + '\n'); });
}

void TryPrinter::found(const questions::TryLine& line) {
  using End = report::Tried::Row::End;
  constexpr std::array kEnds = {End::passed, End::failed, End::untested, End::warning};
  tried_.rows.push_back({kEnds.at(static_cast<std::size_t>(line.kind)), line.name, line.text});
  heartbeat_.between([this] { outputs_.say(text_of_row(tried_.rows.back())); });
}

void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options) {
  const questions::Subject& subject = probed.subject;
  std::string heading = fmt::format("{}: {}", command, subject.profile->title(subject));
  for (const std::string& other : probed.other_workloads)
    heading += fmt::format("; it also solves \"{0}\": to test that, add --workload {0}", other);
  if (!subject.from.empty()) heading += "; the old release is " + options.subject.from;
  options.outputs.say(report::wrapped(heading, 2, columns_of(1)) + '\n');
  if (!subject.left_out.empty())
    options.outputs.say(report::wrapped(fmt::format("These expectations hold for the file's own faults, so "
                                                    "the tests with other faults leave them out: {}.",
                                                    fmt::join(subject.left_out, ", ")),
                                        2, columns_of(1)) +
                        '\n');
  options.outputs.say("\n");
}

std::string tell_trial(const questions::Trial& trial, const questions::Subject& subject,
                       const TryOptions& options, report::Tried& tried) {
  const TrialOutputs& outputs = options.outputs;
  if (trial.loss) print_loss(*trial.loss, command_to_repeat(trial.loss->test, subject, options), outputs);
  tried.runs = trial.runs;
  if (!trial.failure) {
    outputs.say(without_failure(trial, subject));
    if (!trial.untested.empty()) tried.verdict = verdict::Verdict::inconclusive;
    return "";
  }
  const questions::Counterexample& failure = *trial.failure;
  tried.verdict = verdict::Verdict::fail;
  print_failure(failure, outputs, tried);
  std::string toml = failure.smallest ? failure.smallest->toml : questions::toml_of(failure.test, subject);
  if (options.keeps_failure && failure.has_run) outputs.keep_failure(toml, tried);
  if (options.shards.shard) tried.kind = failure.kind;
  tried.repeat = command_to_repeat(failure.test, subject, options);
  outputs.say("\nto repeat: " + tried.repeat + "\n");
  return toml;
}

}  // namespace hearsay::cli
