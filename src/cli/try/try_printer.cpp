#include "cli/try/try_printer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/output_directory.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/try/described.hpp"
#include "faults/kinds.hpp"
#include "harness/images/image.hpp"
#include "host/used_files.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "scenario/given_secrets.hpp"
#include "search/list.hpp"
#include "search/suite/profile.hpp"
#include "testgen/generate.hpp"
#include "triage/failure_report.hpp"

namespace hearsay::cli {

TryPrinter::TryPrinter(const TryOptions& options, const search::ProgramUnderTest& program,
                       record::SearchRecord& record)
    : options_(options),
      outputs_(options.outputs),
      program_(program),
      record_(record),
      part_(record.parts[options.shards.shard.value_or(Shard{}).number]) {
  heartbeat_.completed(runner::Completion());
}

void TryPrinter::advanced(double share) {
  constexpr double kMinToReport = 0.03;
  share_done_ = std::clamp(share, share_done_, 1.0);
  runner::Completion completion = {.share = share_done_};
  if (share_done_ >= kMinToReport)
    completion.left =
        static_cast<Duration>(static_cast<double>(stopwatch_.passed()) * (1 - share_done_) / share_done_);
  heartbeat_.completed(completion);
}

report::SearchResult TryPrinter::result() const {
  record_.identity.build.insert_range(host::build_so_far());
  return {record::summarize(record_, record::SummaryScope::own_part), record_};
}

/// Saves the shard's part file. A write error does not stop the search, since a full disk may have space
/// again by the end.
void TryPrinter::save_part() try {
  constexpr Duration kBetweenSaves = 10 * kSecond;
  if (!provisional_signatures_.empty()) return;
  next_save_ = stopwatch_.passed() + kBetweenSaves;
  saved_signatures_ = part_.found.size();
  record_.identity.build.insert_range(host::build_so_far());
  if (saves_a_part()) save_search(record_, options_.store);
} catch (const CannotRun& error) {
  print_error(fmt::format("{}\n", error.what()));
}

void TryPrinter::found(const record::CoverageItem& bug, const search::Test& test,
                       record::Reproducer& reproducer) {
  if (bug.of == record::CoverageItem::Category::failure && reproducer.names_a_symptom)
    provisional_signatures_.insert(bug.name);
  if (reproducer.scenario.empty()) return;
  // A warning is normally reproduced with `try --warning`. That command does not shrink, so a warning that
  // appeared while a failure was being shrunk needs the command of the search itself.
  if (bug.of == record::CoverageItem::Category::warning && test.name == search::kShrinking)
    reproducer.repeat = command_to_repeat(test);
  else if (bug.of == record::CoverageItem::Category::warning)
    reproducer.repeat = command_of_search(options_.time ? rounds_until(test) : options_.runs, bug.name);
  else
    reproducer.repeat =
        saves_a_part() ? command_to_run(scenario_in(options_.store, bug.name)) : command_to_repeat(test);
  if (bug.of == record::CoverageItem::Category::failure && options_.keeps_failure)
    heartbeat_.between([&] { outputs_.keep_scenario(reproducer, record_.examples); });
}

void TryPrinter::recorded(bool has_news) {
  part_.spent = spent_before_ + stopwatch_.passed();
  if (saves_a_part() && (part_.found.size() > saved_signatures_ || stopwatch_.passed() >= next_save_))
    heartbeat_.between([this] { save_part(); });
  if (has_news) print_new(part_.is_finished ? result().summary.lines : record::lines_of_runs(record_));
}

void TryPrinter::print_new(const std::vector<record::TestSummary>& lines) {
  std::vector<record::TestSummary> fresh;
  decltype(printed_) all;
  for (const record::TestSummary& line : lines) {
    // Skip the tests that did not run because of a failure. The summary counts them.
    if (line.end == record::TestSummary::End::not_run && part_.has_stopped && !outputs_.style().has_details)
      continue;
    if (const std::tuple key(line.test, std::string(checks::without_kinds(line.signature)), line.end);
        ++all[key] > printed_[key]) {
      ++printed_[key];
      fresh.push_back(line);
    }
  }
  // With --keep-going, the summary may be hours away, so these lines already show the signatures of failures.
  if (!fresh.empty())
    heartbeat_.between([&] {
      outputs_.say((std::exchange(has_printed_explanation_, false) ? "\n" : "") +
                   report::text_of_lines(fresh, outputs_.style(), options_.keeps_going));
    });
}

void TryPrinter::progress(const std::string& line) { heartbeat_.progress(line); }

void TryPrinter::takes_long(const std::string& sentence) { heartbeat_.notice(sentence); }

void print_heading(const std::string& command, const ProbeResult& probed, const TryOptions& options) {
  const auto say = [&options](const std::string& text) {
    options.outputs.say(report::wrapped(text, 2, columns_of(1)) + '\n');
  };
  const search::ProgramUnderTest& program_under_test = probed.program;
  std::string heading =
      fmt::format("{}: {}", command, program_under_test.profile().title(program_under_test));
  for (const std::string& other : probed.other_workloads)
    heading += fmt::format("; it also solves \"{0}\": to test that, add --workload {0}", other);
  if (!program_under_test.from.empty()) heading += "; the old release is " + options.program.from;
  say(fmt::format("{}; seed {}", heading, options.seed));
  if (const std::string program = program_under_test.server()
                                      ? name_and_version(program_under_test.file, program_under_test.command)
                                      : "";
      !program.empty())
    say("program: " + program);
  if (!program_under_test.left_out.empty())
    say(
        fmt::format("These expectations hold for the file's own faults, so the tests with other faults leave "
                    "them out: {}.",
                    fmt::join(program_under_test.left_out, ", ")));
  options.outputs.say("\n");
}

/// Returns how many runs this shard must generate to reach `test`, as a value for --runs.
std::uint64_t TryPrinter::rounds_until(const search::Test& test) const {
  return test.name == search::kSearch ? testgen::number_of_run(test.test.seed) / record_.identity.shards + 1
                                      : part_.rounds;
}

/// Returns a command that reproduces `test`. For a fixed test, it writes the scenario with `init`, and runs
/// that. A generated run depends on what the search observed before it, so only `try` itself can reproduce
/// it.
std::string TryPrinter::command_to_repeat(const search::Test& test) const {
  if (!test.is_fixed()) return command_of_search(rounds_until(test));
  const search::Test written = search::test_named(test.name, program_, test.test.seed);
  std::string with = shell_word(test.name) + scenario::concealed_options(options_.program.options());
  if (program_.crash && test.name != "crash") with += " --crash";
  if (test.test.seed != 1) with += fmt::format(" --seed {}", test.test.seed);
  std::string settings;
  // The written scenario does not contain the secrets of these settings, so pass them again.
  for (const std::string& setting : options_.program.set)
    if (const std::string concealed = scenario::concealed_setting(setting); concealed != setting)
      settings += " --set " + shell_word(concealed);
  const auto set = [&](const std::string& key, std::optional<Duration> time, std::optional<Duration> usual) {
    if (time && time != usual) settings += " --set " + shell_word(key + '=' + format_duration(*time));
  };
  set("publish.deadline", test.test.deadline, written.test.deadline);
  set("clients.quiet", test.recovery_period(), written.recovery_period());
  set("publish.interval", test.test.interval, written.test.interval);
  if (test.test.versions != written.test.versions)
    settings += fmt::format(" --set publish.versions={}", test.test.versions);
  if (program_.is_polled() && !test.test.is_timed) settings += " --set clients.timed=false";
  for (std::size_t i = 0; i < test.test.steps.size(); ++i) {
    const testgen::TestStep& step = test.test.steps[i];
    set(fmt::format("fault.{}.{}", step.name, faults::kind_named(step.kind).length_key), step.length(),
        written.test.steps.at(i).length());
    set(fmt::format("fault.{}.at", step.name), step.at(), written.test.steps.at(i).at());
  }
  const std::string command = tried_command(options_.command);
  // The shell's redirection truncates this file, so it must not be one of the inputs.
  std::string file = "hearsay-repeat.toml";
  while ((command + with).contains(file)) file.insert(file.rfind('.'), "-again");
  return fmt::format("{0} init --node {1} --with {2} - > {4} && {0} run {4}{3}", program_name(),
                     shell_word(command), with, settings, file);
}

/// Returns the `try` command that makes the same `rounds` generated runs on any machine. With `warning`, the
/// command stops when that warning occurs.
std::string TryPrinter::command_of_search(std::optional<std::uint64_t> rounds,
                                          const std::string& warning) const {
  TryOptions options = options_;
  options.runs = rounds;
  options.time.reset();
  std::string text =
      fmt::format("{} try{}{}", program_name(), scenario::concealed_options(options_of(options)),
                  warning.empty() ? "" : " --warning " + shell_word(warning));
  if (const std::optional<Shard>& shard = options.shards.shard)
    text += fmt::format(" --shard {}/{}", shard->number, shard->count);
  // The default part file is that of the original search, whose options differ from this command's. It would
  // be rejected, so name another file.
  if (options.shards.shard && warning.empty())
    text += " --store " + options.shards.part_file(
                              fmt::format("hearsay-repeat.{}.{}", options.seed, rounds.value()), ".json");
  for (const std::string& word : options.command) text += ' ' + shell_word(word);
  return text;
}

/// Returns the command that turns a failure into a regression test, or an empty string if the failure has no
/// directory.
std::string TryPrinter::command_to_keep(const record::Reproducer& failure) const {
  if (failure.directory.empty()) return "";
  const std::string command = tried_command(options_.command);
  const bool is_described = !program_.file.files.empty() || (program_.server() && !is_plain_node(command));
  return fmt::format("{} keep {}{}", program_name(), shell_file(failure.directory),
                     is_described ? ' ' + shell_file(program_in(command).program) : "");
}

std::shared_ptr<void> TryPrinter::undisturbed() {
  if (!runner::interrupted()) return nullptr;
  outputs_.save(result());
  if (runner::was_signalled())
    heartbeat_.notice(
        "\ninterrupted; the failure still gets its timeline and its logs, unless you interrupt again");
  return std::make_shared<runner::InterruptShield>();
}

/// Runs the smallest failing scenario that shrinking found. If failures are saved, it also records the run,
/// so that `examined` can save it in the failure's directory.
metrics::Outcome TryPrinter::run_smallest(const scenario::Scenario& scenario, engine::Observer& observer) {
  return options_.keeps_failure ? triage::run_and_record(scenario, observer, smallest_recording_)
                                : runner::run_in_its_world(scenario, observer);
}

void TryPrinter::examined(const search::Counterexample& failure, record::Reproducer& reproducer) {
  progress("");
  heartbeat_.show_side_progress({});
  provisional_signatures_.erase(failure.symptom());
  save_part();
  const std::string explanation = report::text_of_failure(reproducer, outputs_.style());
  triage::RecordedRun played = std::exchange(smallest_recording_, {});
  if (failure.has_run)
    effort_of_reports_ += outputs_.keep_run_of(
        reproducer, failure.smallest ? std::move(played) : triage::RecordedRun(),
        {failure.original,
         failure.smallest ? failure.smallest->thresholds : std::vector<testgen::Threshold>(),
         failure.work_left, failure.finding.places, !failure.smallest},
        explanation);
  else
    outputs_.say(explanation);
  has_printed_explanation_ = true;
}

void TryPrinter::renamed(record::Reproducer& reproducer) {
  provisional_signatures_.erase(std::string(checks::without_kinds(reproducer.signature)));
  if (saves_a_part() && reproducer.directory.empty())
    reproducer.repeat = command_to_run(scenario_in(options_.store, reproducer.signature));
}

void TryPrinter::joined(record::Reproducer& symptom, const record::Reproducer& failure) {
  heartbeat_.show_side_progress({});
  provisional_signatures_.erase(symptom.signature);
  if (symptom.directory.empty() || failure.directory.empty() || symptom.directory == failure.directory)
    return;
  remove_output_directory(symptom.directory);
  symptom.directory = failure.directory;
  symptom.repeat = failure.repeat;
  try {
    append_to_output_file(failure.directory, "report.md", triage::entry_to_accept(symptom.signature));
  } catch (const CannotRun& error) {
    print_error(fmt::format("{}\n", error.what()));
  }
}

int TryPrinter::conclude(const search::LocalSearchState& trial) {
  if (options_.keeps_failure) outputs_.keep_warnings(record_.examples);
  part_.spent = spent_before_ + stopwatch_.passed();
  report::SearchResult search_result = result();
  search_result.effort = trial.effort;
  search_result.effort += effort_of_reports_;
  progress("");
  search_result.spent = trial.spent;
  print_new(search_result.summary.lines);

  const bool is_by_clock =
      options_.time && trial.has_virtual_time && !part_.has_stopped &&
      (part_.rounds > 0 || options_.only.empty()) &&
      !std::ranges::contains(search_result.summary.lines, record::kOutOfTime, &record::TestSummary::text);
  outputs_.say(report::summary_of(
      search_result.summary, outputs_.style(),
      {.repeat = is_by_clock ? command_of_search(part_.rounds) : "",
       .keep = [this](const record::Reproducer& failure) { return command_to_keep(failure); },
       .spent = stopwatch_.passed(),
       .has_images = scenario::has_containers(program_.file.programs)}));
  // The JSON output and the part file also contain the failure's scenario, which needs these images.
  if (search_result.summary.first_new() != nullptr) images::pin_used_images();
  const int exit_code = outputs_.conclude(search_result);
  if (saves_a_part()) save_search(record_, options_.store);
  return exit_code;
}

int TryPrinter::keep_warning() {
  progress("");
  if (runner::was_signalled()) return kInterrupted;
  const auto found = record_.examples.find({record::CoverageItem::Category::warning, options_.warning});
  if (found == record_.examples.end() || found->second.scenario.empty()) {
    print_error(fmt::format("no run showed the warning {}\n", hearsay::quoted_output(options_.warning)));
    return kInconclusive;
  }
  record::Reproducer warning = found->second;
  outputs_.keep_scenario(warning);
  outputs_.keep_run_of(warning);
  if (warning.directory.empty()) return kCannotRun;
  outputs_.say('\n' + steps_for_directory(warning, outputs_.style()));
  return kPass;
}

}  // namespace hearsay::cli
