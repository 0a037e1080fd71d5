#include "cli/try_printer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/print.hpp"
#include "cli/program_version.hpp"
#include "cli/search_parts.hpp"
#include "cli/shell_command.hpp"
#include "faults/kinds.hpp"
#include "questions/try/coverage.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/suite.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "scenario/written.hpp"
#include "search/generate.hpp"

namespace hearsay::cli {
namespace {

std::string text_of_failure(const report::Tried::Failure& failure) {
  std::string text = failure.thresholds.empty()
                         ? ""
                         : fmt::format("\nhow much it takes to fail like \"{}\":\n", failure.row);
  for (const std::string& line : failure.thresholds)
    text += "  " + report::wrapped(line, 4, columns_of(1)) + '\n';
  if (!failure.story.empty())
    text += fmt::format("\nthe smallest run that fails like \"{}\":\n", failure.row);
  for (const std::string& line : failure.story) text += "  " + line + '\n';
  return text;
}

void print_loss(const questions::Counterexample& loss, const std::string& to_repeat,
                const TrialOutputs& outputs) {
  outputs.say("\n" +
              report::wrapped(
                  fmt::format("The program does not promise that versions arrive, so a loss is no "
                              "failure. {} in \"{}\":",
                              loss.thresholds.empty() ? "It lost some" : "How much it takes to lose some, as",
                              loss.row.name),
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
  return text +
         fmt::format("\nNo {}failure was found{}{}.\n", trial.failures.empty() ? "" : "new ", runs, untested);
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
  tried_.rows.push_back(
      {kEnds.at(static_cast<std::size_t>(line.kind)), line.name, line.text, line.signature});
  heartbeat_.between([this] { outputs_.say(text_of_row(tried_.rows.back())); });
}

void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options) {
  const questions::Subject& subject = probed.subject;
  std::string heading = fmt::format("{}: {}", command, subject.profile().title(subject));
  for (const std::string& other : probed.other_workloads)
    heading += fmt::format("; it also solves \"{0}\": to test that, add --workload {0}", other);
  if (!subject.from.empty()) heading += "; the old release is " + options.subject.from;
  options.outputs.say(report::wrapped(heading, 2, columns_of(1)) + '\n');
  if (const std::string version =
          subject.server() ? version_of(subject.command, subject.file.programs.folder) : "";
      !version.empty())
    options.outputs.say(
        report::wrapped(fmt::format("program: {} ({})", program_in(subject.command).program, version), 2,
                        columns_of(1)) +
        '\n');
  if (!subject.left_out.empty())
    options.outputs.say(report::wrapped(fmt::format("These expectations hold for the file's own faults, so "
                                                    "the tests with other faults leave them out: {}.",
                                                    fmt::join(subject.left_out, ", ")),
                                        2, columns_of(1)) +
                        '\n');
  options.outputs.say("\n");
}

/// A command that writes the scenario of a fixed row, and runs it. The search draws from what it has seen of
/// the program, so only `try` itself repeats one of its runs.
std::string TryPrinter::command_to_repeat(const questions::Row& row) const {
  if (row.name == questions::kSearch) {
    const std::uint64_t shards = options_.shards.shard.value_or(Shard{}).count;
    return command_of_search(search::number_of_run(row.test.seed) / shards + 1);
  }
  const questions::Row written = questions::row_named(row.name, subject_, row.test.seed);
  std::string with = shell_word(row.name) + options_.subject.options();
  if (subject_.crash && row.name != "crash") with += " --crash";
  if (row.test.seed != 1) with += fmt::format(" --seed {}", row.test.seed);
  std::string settings;
  const auto set = [&](const std::string& key, std::optional<Duration> time, std::optional<Duration> usual) {
    if (time && time != usual) settings += " --set " + shell_word(key + '=' + format_duration(*time));
  };
  set("publish.deadline", row.test.time("publish", "deadline"), written.test.time("publish", "deadline"));
  set("clients.quiet", row.quiet(), written.quiet());
  for (std::size_t i = 0; i < row.test.steps.size(); ++i) {
    const search::Step& step = row.test.steps[i];
    set(fmt::format("fault.{}.{}", step.name, faults::kind_named(step.kind).length_key), step.length(),
        written.test.steps.at(i).length());
  }
  const std::string command = tried_command(options_.command);
  std::string file = "hearsay-repeat.toml";  // the shell empties it, so it must not be an input
  while ((command + with).find(file) != std::string::npos) file.insert(file.rfind('.'), "-again");
  return fmt::format("{0} init --node {1} --with {2} - > {4} && {0} run {4}{3}", program_name(),
                     shell_word(command), with, settings, file);
}

/// The command that makes the same runs on any machine.
std::string TryPrinter::command_of_search(std::uint64_t rounds) const {
  TryOptions options = options_;
  options.time.reset();
  options.runs = rounds;
  std::string text = fmt::format("{} try{}", program_name(), options_of(options));
  if (const std::optional<Shard>& shard = options.shards.shard)
    text += fmt::format(" --shard {}/{}", shard->number, shard->count);
  for (const std::string& word : options.command) text += ' ' + shell_word(word);
  return text;
}

report::Tried::Failure TryPrinter::report_of(const questions::Counterexample& failure) const {
  report::Tried::Failure told = {failure.signature, failure.kind,      failure.row.name,  failure.text,
                                 failure.count,     failure.why_known, failure.thresholds};
  std::vector<std::string>& lines = told.thresholds;
  if (failure.waited)
    lines.push_back(fmt::format("waiting does not help: it still fails after {} without faults",
                                format_duration(*failure.waited)));
  if (failure.beyond)
    lines.push_back(failure.beyond->empty() ? "that is no more than Maelstrom can do"
                                            : "that is more than Maelstrom would do: " + *failure.beyond);
  if (!failure.also.empty() && failure.beyond && !failure.beyond->empty())
    lines.back() += fmt::format("; but Maelstrom can do \"{}\"", failure.also);
  questions::Row row = failure.row;
  if (failure.waited) row.set_quiet(*failure.waited);
  if (failure.smallest) told.story = failure.smallest->story;
  told.scenario = failure.smallest ? failure.smallest->toml : questions::toml_of(row, subject_);
  told.repeat = command_to_repeat(row);
  return told;
}

void TryPrinter::examined(const questions::Counterexample& failure) {
  progress("");
  report::Tried::Failure& told = tried_.failures.emplace_back(report_of(failure));
  outputs_.say(text_of_failure(told));
  if (options_.keeps_failure && failure.has_run) outputs_.keep_failure(told, tried_.failures.size());
  if (!told.folder.empty() && !options_.shards.shard)
    told.repeat = fmt::format("{} run {}", program_name(), shell_file(told.folder + "/scenario.toml"));
  outputs_.say(
      fmt::format("\nto accept this failure, add to the description:\n  [[known]]\n  signature = {}\n  why = "
                  "\"…\"\n\nto repeat: {}\n{}",
                  scenario::toml_string(told.signature), told.repeat, options_.keeps_going ? "\n" : ""));
}

report::Tried TryPrinter::report_so_far(const questions::Trial& trial) const {
  report::Tried tried = tried_;
  const std::vector<report::Tried::Failure> examined = std::exchange(tried.failures, {});
  for (const questions::Counterexample& failure : trial.failures) {
    const auto found = std::ranges::find(examined, failure.signature, &report::Tried::Failure::signature);
    tried.failures.emplace_back(found == examined.end() ? report_of(failure) : *found).count = failure.count;
  }
  tried.runs = trial.runs;
  tried.warnings = trial.warnings;
  tried.verdict = tried.first_new() != nullptr ? verdict::Verdict::fail
                  : trial.untested.empty()     ? verdict::Verdict::pass
                                               : verdict::Verdict::inconclusive;
  return tried;
}

void TryPrinter::conclude(const questions::Trial& trial) {
  tried_ = report_so_far(trial);
  if (runner::interrupted()) return;
  const bool fails = tried_.verdict == verdict::Verdict::fail;
  if (trial.loss) print_loss(*trial.loss, command_to_repeat(trial.loss->row), outputs_);
  if ((options_.keeps_going || !fails) &&
      trial.failures.size() + (options_.keeps_going ? trial.warnings.size() : 0) > 0)
    outputs_.say('\n' + report::table_of_signatures(tried_, columns_of(1)));
  if (!fails) outputs_.say(without_failure(trial, subject_));
  if (options_.time && trial.has_virtual_time && (!fails || options_.keeps_going))
    outputs_.say("to repeat this search: " + command_of_search(trial.rounds) + '\n');
}

}  // namespace hearsay::cli
