#include "cli/try/try_printer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/shards/search_parts.hpp"
#include "faults/kinds.hpp"
#include "questions/try/coverage.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/suite.hpp"
#include "results/report/table.hpp"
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
  outputs.say(report::line_of_command("to repeat: ", to_repeat, outputs.style()));
}

}  // namespace

TryPrinter::TryPrinter(const TryOptions& options, const questions::Subject& subject, report::Tried earlier,
                       ShardPart* part)
    : options_(options),
      outputs_(options.outputs),
      subject_(subject),
      earlier_(std::move(earlier)),
      tried_(earlier_),
      part_(part) {
  tried_.rows.clear();  // the fixed rows run again
  for (const report::Tried::Failure& failure : earlier_.failures)
    if (failure.is_new())
      found({questions::TryLine::Kind::failed, failure.row, failure.text, failure.signature});
}

/// A disk that is full now may have room in the end, so the search goes on.
void TryPrinter::save_part() const try {
  if (part_ != nullptr) part_->save(tried_);
} catch (const CannotRun& error) {
  complain(fmt::format("{}\n", error.what()));
}

void TryPrinter::failed(const questions::Trial& trial) {
  update(trial);
  report::Tried::Failure& failure = *tried_.failure_with(trial.failures.back().signature);
  heartbeat_.between([&] {
    if (failure.is_new() && failure.folder.empty() && options_.keeps_failure)
      outputs_.keep_scenario(failure, tried_);
    save_part();
  });
}

void TryPrinter::searched(const questions::Trial& trial) {
  if (part_ == nullptr || !part_->is_due()) return;
  update(trial);
  heartbeat_.between([this] { save_part(); });
}

void TryPrinter::progress(const std::string& line) { heartbeat_.set(line); }

void TryPrinter::takes_long(const std::string& sentence) {
  heartbeat_.between([&] { complain(sentence + '\n'); });
}

void TryPrinter::found(const questions::TryLine& line) {
  using End = report::Tried::Row::End;
  constexpr std::array kEnds = {End::passed, End::failed, End::untested, End::warning};
  tried_.rows.push_back({kEnds.at(static_cast<std::size_t>(line.kind)), line.name, line.text, line.signature,
                         line.brief, line.scenario});
  heartbeat_.between([this] { outputs_.say(report::text_of_row(tried_.rows.back(), outputs_.style())); });
}

void tell_heading(const std::string& command, const Probed& probed, const TryOptions& options) {
  const questions::Subject& subject = probed.subject;
  std::string heading = fmt::format("{}: {}", command, subject.profile().title(subject));
  for (const std::string& other : probed.other_workloads)
    heading += fmt::format("; it also solves \"{0}\": to test that, add --workload {0}", other);
  if (!subject.from.empty()) heading += "; the old release is " + options.subject.from;
  options.outputs.say(report::wrapped(heading, 2, columns_of(1)) + '\n');
  if (const std::string program = subject.server() ? name_and_version(subject.file, subject.command) : "";
      !program.empty())
    options.outputs.say(report::wrapped("program: " + program, 2, columns_of(1)) + '\n');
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
  set("publish.deadline", row.test.deadline, written.test.deadline);
  set("clients.quiet", row.quiet(), written.quiet());
  if (subject_.is_polled() && !row.test.is_timed) settings += " --set clients.timed=false";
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

/// The command that makes the same runs on any machine. For a warning, it makes them until that comes.
std::string TryPrinter::command_of_search(std::optional<std::uint64_t> rounds,
                                          const std::string& warning) const {
  TryOptions options = options_;
  options.runs = rounds;
  options.time.reset();
  std::string text = fmt::format("{} try{}{}", program_name(), options_of(options),
                                 warning.empty() ? "" : " --warning " + shell_word(warning));
  if (const std::optional<Shard>& shard = options.shards.shard)
    text += fmt::format(" --shard {}/{}", shard->number, shard->count);
  if (options.shards.shard && warning.empty())  // the usual file has the part of other options
    text += " --store " + options.shards.part_file(
                              fmt::format("hearsay-repeat.{}.{}", options.seed, rounds.value()), ".json");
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
  if (failure.waited) row.test.quiet = *failure.waited;
  if (failure.smallest) told.story = failure.smallest->story;
  told.scenario = failure.smallest ? failure.smallest->toml : questions::toml_of(row, subject_);
  told.repeat = part_ == nullptr ? command_to_repeat(row)
                                 : command_to_run(scenario_in(options_.store, failure.signature));
  return told;
}

/// Records the run for the folder.
runner::Run TryPrinter::playing(const runner::Run& world) {
  if (!options_.keeps_failure) return world;
  return [this, world](const scenario::Scenario& scenario, engine::Observer& observer) {
    return recording(world, scenario.seed, played_)(scenario, observer);
  };
}

void TryPrinter::examined(const questions::Counterexample& failure) {
  progress("");
  report::Tried::Failure& told = *tried_.failure_with(failure.signature);
  const report::Tried::Failure shrunk = report_of(failure);
  told.row = shrunk.row;
  told.text = shrunk.text;
  told.thresholds = shrunk.thresholds;
  told.story = shrunk.story;
  told.scenario = shrunk.scenario;
  save_part();
  outputs_.say(text_of_failure(told));
  Recorded played = std::exchange(played_, {});
  if (failure.has_run)
    outputs_.keep_run_of(told, failure.smallest ? std::move(played) : Recorded(),
                         failure.smallest ? failure.smallest->thresholds : std::vector<search::Threshold>());

  outputs_.say(fmt::format(
      "\nto accept this failure, add to the description:\n  [[known]]\n  signature = {}\n  why = "
      "\"…\"\n{}\n{}{}",
      scenario::toml_string(told.signature),
      failure.names_a_symptom ? "  # This signature names only a symptom, so it accepts other bugs, too.\n"
                              : "",
      report::line_of_command("to repeat: ", told.repeat, outputs_.style()),
      options_.keeps_going ? "\n" : ""));
}

const report::Tried& TryPrinter::update(const questions::Trial& trial) {
  report::Tried sum = earlier_;
  report::Tried now = {.command = "", .program = "", .runs = trial.runs, .warnings = trial.warnings};
  if (!trial.has_stopped) now.coverage = questions::coverage_of(trial, subject_);
  for (const questions::Counterexample& failure : trial.failures) {
    if (tried_.failure_with(failure.signature) == nullptr) tried_.failures.push_back(report_of(failure));
    now.failures.push_back({.signature = failure.signature, .count = failure.count});
  }
  now.tested = trial.reached.tested;
  now.first_runs = trial.first_runs;
  sum.add(now);
  for (report::Tried::Failure& failure : tried_.failures)
    failure.count = sum.failure_with(failure.signature)->count;
  for (report::Tried::Row& row : tried_.rows)
    if (!row.scenario.empty())
      row.repeat = command_of_search(options_.time ? trial.rounds : options_.runs, row.signature);
  tried_.runs = sum.runs;
  tried_.warnings = sum.warnings;
  tried_.tested = sum.tested;
  tried_.first_runs = sum.first_runs;
  tried_.spent = stopwatch_.passed();
  tried_.coverage = sum.coverage;
  if (tried_.coverage) tried_.coverage->undecided = trial.untested;
  tried_.unfinished = runner::interrupted() ? "the search was interrupted" : "";
  tried_.verdict = tried_.first_new() != nullptr ? verdict::Verdict::fail
                   : trial.untested.empty()      ? verdict::Verdict::pass
                                                 : verdict::Verdict::inconclusive;
  if (part_ != nullptr) part_->note(trial.rounds, trial.survived);
  return tried_;
}

void TryPrinter::conclude(const questions::Trial& trial) const {
  if (trial.loss && !runner::interrupted())
    print_loss(*trial.loss, command_to_repeat(trial.loss->row), outputs_);
  const bool is_by_clock = options_.time && trial.has_virtual_time && !trial.has_stopped;
  outputs_.say(
      report::summary_of(tried_, outputs_.style(), is_by_clock ? command_of_search(trial.rounds) : ""));
}

int TryPrinter::keep_warning() {
  progress("");
  const auto row = std::ranges::find(tried_.rows, options_.warning, &report::Tried::Row::signature);
  if (runner::interrupted()) return kInterrupted;
  if (row == tried_.rows.end() || row->scenario.empty()) {
    complain(fmt::format("no run showed the warning {}\n", hearsay::shown(options_.warning)));
    return kInconclusive;
  }
  report::Tried::Failure warning = {.signature = row->signature, .scenario = row->scenario};
  outputs_.keep_scenario(warning, {});
  outputs_.keep_run_of(warning);
  if (warning.folder.empty()) return kCannotRun;
  outputs_.say("to repeat: " + warning.repeat + '\n');
  return kPass;
}

}  // namespace hearsay::cli
