#include "cli/output/kept_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>

#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/evaluation/signature.hpp"
#include "cli/exit_code.hpp"
#include "cli/input/arguments.hpp"
#include "cli/output/annotate.hpp"
#include "cli/output/environment.hpp"
#include "cli/output/output_directory.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "harness/images/image.hpp"
#include "host/temp_directory.hpp"
#include "metrics/run_log.hpp"
#include "report/layout.hpp"
#include "report/run/run_log_files.hpp"
#include "report/table.hpp"
#include "runner/counting.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "runner/worlds.hpp"
#include "scenario/given_secrets.hpp"
#include "verdict/failure.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

std::filesystem::path signature_file_of(std::filesystem::path scenario) {
  if (scenario.extension() == kEndingOfOriginal) scenario.replace_extension();
  return scenario.replace_extension(".signature");
}

/// Returns the files of a failure's directory that can be written without a run, by name.
std::map<std::string, std::string> files_of_scenario(const std::string& toml, const std::string& signature) {
  std::map<std::string, std::string> files = {{kScenarioFile, toml},
                                              {kEnvironmentFile, digest_of_environment(toml)}};
  if (!signature.empty()) files[signature_file_of(kScenarioFile)] = signature + '\n';
  return files;
}

std::string scenario_with_timeline(const record::Reproducer& failure) {
  std::string timeline;
  std::istringstream lines(masked_report(fmt::format("{}", fmt::join(failure.timeline, "\n"))));
  for (std::string line; std::getline(lines, line);) timeline += "# " + printable(line) + '\n';
  return timeline + (timeline.empty() ? "" : "\n") + failure.scenario;
}

struct KeptRun {
  std::vector<verdict::Failure> failures;
  bool has_real_time;
  bool is_not_reproduced;
  metrics::SearchEffort effort;
};

/// Saves a run of the reproducer's scenario in its directory. It makes that run, unless `recorded` already
/// has it. Returns nothing if the run was interrupted.
std::optional<KeptRun> run_and_keep(const record::Reproducer& reproducer, triage::RecordedRun recorded,
                                    const triage::ShrinkReport& shrinking) {
  const std::string& directory = reproducer.directory;
  const std::string toml = scenario_with_timeline(reproducer);
  const std::string file = directory + '/' + kScenarioFile;
  const scenario::Scenario scenario = runner::load_text(toml, file, {});
  metrics::SearchEffort effort;
  runner::LocalRunner local;
  runner::CountingRunner counting(local, effort);
  if (!recorded.outcome) recorded = triage::record_run(counting, scenario);
  if (!recorded.outcome || recorded.outcome->interrupted) return {};
  const metrics::Outcome& outcome = *recorded.outcome;
  effort += keep_run(directory, toml,
                     {scenario, outcome, verdict::evaluate(scenario, outcome), command_to_run(file)},
                     recorded, reproducer, shrinking);
  return KeptRun{verdict::failures_of(scenario, outcome), outcome.lag.has_value(),
                 triage::is_not_reproduced(scenario, outcome, reproducer, shrinking), effort};
}

/// After a signal, adds an "interrupted" line to the summary, and turns a pass into inconclusive. If
/// `result.record` is set, as for `try`, the verdict is left alone: it was derived from that record, which
/// already says whether the search finished.
void note_interruption(report::SearchResult& result) {
  if (!runner::was_signalled()) return;
  record::Summary& summary = result.summary;
  summary.lines.push_back({record::TestSummary::End::untested, "interrupted", "not all runs were made"});
  if (summary.verdict == verdict::Verdict::pass && !result.record)
    summary.verdict = verdict::Verdict::inconclusive;
}

}  // namespace

std::string saved_signature_of(const std::filesystem::path& scenario) {
  std::string signature;
  std::getline(std::ifstream(signature_file_of(scenario)), signature);
  return checks::masked_signature(trimmed(signature));
}

std::string file_stem_of(const std::string& signature) {
  constexpr std::size_t kTargetLength = 40;
  std::string stem;
  bool begins_word = false;
  for (const char letter : lower_case(signature)) {
    const bool is_plain = std::isalnum(static_cast<unsigned char>(letter)) != 0;
    if (is_plain && begins_word && stem.size() >= kTargetLength) break;
    if (is_plain) stem += (begins_word && !stem.empty() ? "-" : "") + std::string(1, letter);
    begins_word = !is_plain;
  }
  return stem.empty() ? "failure" : stem;
}

std::string command_to_run(const std::string& file) { return program_name() + " run " + shell_file(file); }

std::string steps_for_directory(const record::Reproducer& kept, const report::TextStyle& style) {
  return report::report_in(kept.directory) + report::next_step("Reproduce", kept.repeat, style);
}

void add_keep(CLI::App& command, std::string& directory, const std::string& meaning) {
  command.add_option("--keep", directory, meaning)
      ->type_name("DIR")
      ->group("Results")
      ->check([](const std::string& path) {
        return path.empty() ? "needs the name of a folder" : output_directory_error(path).value_or("");
      });
}

std::map<std::string, std::string> logs_of_error(scenario::Scenario scenario) {
  struct SilentObserver final : engine::Observer {
    bool interrupted() override { return runner::interrupted(); }
  } silent_observer;
  const host::TempDirectory directory;
  scenario.programs.logs = directory.path();
  scenario.plan.stop.reset();
  std::map<std::string, std::string> logs;
  try {
    runner::world_named(scenario.world).run(scenario, silent_observer);
  } catch (const CannotRun&) {
    for (const std::filesystem::directory_entry& file : std::filesystem::directory_iterator(directory.path()))
      logs[file.path().filename()] = read_file(file.path(), metrics::RunLog::kMaxBytes);
  }
  return logs;
}

metrics::SearchEffort keep_run(const std::string& directory, const std::string& toml,
                               const report::Result& result, const triage::RecordedRun& recorded,
                               const record::Reproducer& reproducer, const triage::ShrinkReport& shrinking) {
  const metrics::RunLog& run_log = *recorded.outcome.value().programs.value().run_log;
  std::map<std::string, std::string> files = files_of_scenario(toml, reproducer.signature);
  metrics::SearchEffort effort;
  // Build report.md before the other files. It needs extra runs, which use a lot of memory, so the large
  // texts of the other files should not be in memory at the same time.
  runner::LocalRunner local;
  runner::CountingRunner counting(local, effort);
  const triage::ReportContext context = {.release = own_release(), .describe_programs = [&](NodeId node) {
                                           return programs_in_words(result.scenario, node);
                                         }};
  if (std::string report =
          triage::report_of_run(counting, result, *recorded.outcome, reproducer, shrinking, context);
      !report.empty())
    files["report.md"] = std::move(report);
  images::pin_used_images();
  if (!shrinking.original.empty()) files[std::string(kScenarioFile) + kEndingOfOriginal] = shrinking.original;

  for (NodeId node = 0; node < result.scenario.cluster.nodes; ++node)
    files[fmt::format("n{}.log", node)] = report::timed_log(run_log, node);
  for (const auto& [node, list] : run_log.files)
    if (!list.empty()) files[fmt::format("n{}.files", node)] = list;
  files["messages.jsonl"] = report::message_lines(run_log, result.scenario);
  files["history.jsonl"] = run_log.history;
  if (!run_log.pcap.empty()) files["traffic.pcap"] = run_log.pcap;
  files["result.json"] = report::to_json({result});
  files["page.html"] = page_of(result, recorded);
  fill_output_directory(directory, std::move(files));
  print_notice(scenario::new_notes_on_given_secrets());
  if (!run_log.is_complete)
    print_notice(
        fmt::format("{} has only the first {} MiB of messages, of logs, of packets and of the history\n",
                    directory, metrics::RunLog::kMaxBytes >> 20));
  return effort;
}

void TrialOutputs::add_all_to(CLI::App& command, bool has_page) {
  for (const report::SearchFormat& format : report::search_formats())
    if (has_page || format.name != "html") add_to(command, format.name, format.summary);
  if (has_page)
    add_details_to(
        command,
        "Also print all that each test has seen, the faults and checks, and the tests that did not run");
  add_keep(
      command, directory_,
      "Where a failure leaves its scenario, logs, messages and page, in place of the last one; default: " +
          directory_);
}

void TrialOutputs::keep_scenario(record::Reproducer& failure,
                                 const std::map<record::CoverageItem, record::Reproducer>& others) const try {
  std::set<std::string> taken;
  for (const auto& [bug, each] : others) taken.insert(each.directory);
  const bool is_first = !taken.contains(directory_);
  const std::string path = is_first ? directory_ : free_subdirectory(directory_, taken);
  fill_output_directory(path, files_of_scenario(scenario_with_timeline(failure), failure.signature),
                        is_first ? Subdirectories::replace : Subdirectories::keep);
  images::pin_used_images();
  failure.directory = path;
  failure.repeat = command_to_run(path + '/' + kScenarioFile);
} catch (const CannotRun& error) {
  print_error(fmt::format("the failure is not kept: {}; --keep names another folder\n", error.what()));
}

metrics::SearchEffort TrialOutputs::keep_run_of(record::Reproducer& failure, triage::RecordedRun recorded,
                                                const triage::ShrinkReport& shrinking,
                                                const std::string& explanation) const {
  const std::string& path = failure.directory;
  std::optional<KeptRun> kept;
  try {
    const runner::InterruptShield undisturbed;
    if (!path.empty()) kept = run_and_keep(failure, std::move(recorded), shrinking);
  } catch (const CannotRun& error) {
    print_error(fmt::format("{} has only the scenario that failed first: {}\n", path, error.what()));
  }

  if (kept && !kept->is_not_reproduced && !kept->failures.empty()) {
    const metrics::Finding& finding = kept->failures.front().finding;
    if (failure.kind.empty()) failure.kind = finding.kind.name;
    failure.log = finding.log;
    say(report::end_of_log(finding, style().has_details));
  }
  say(explanation);
  if (!kept) return {};
  if (kept->is_not_reproduced) say('\n' + report::wrapped(triage::kNotReproduced, 0, columns_of(1)) + '\n');
  if (kept->has_real_time) say("\nIn real time no run reproduces exactly, so the saved run may differ.\n");
  return kept->effort;
}

void TrialOutputs::keep_error(const scenario::Scenario& scenario, const std::string& why) const {
  if (directory_ == kDefaultFailureDirectory) return;
  std::map<std::string, std::string> files = logs_of_error(scenario);
  files["error.txt"] = why + '\n';
  fill_output_directory(directory_, std::move(files));
}

void TrialOutputs::keep_warnings(std::map<record::CoverageItem, record::Reproducer>& examples) const try {
  const std::string directory =
      directory_ == kDefaultFailureDirectory
          ? "hearsay-warnings"
          : directory_.substr(0, directory_.find_last_not_of('/') + 1) + "-warnings";
  std::map<std::string, std::string> files;
  std::map<std::string, record::Reproducer*> saved;
  for (auto& [item, example] : examples) {
    if (item.of != record::CoverageItem::Category::warning || example.scenario.empty()) continue;
    const std::string signature = masked_report(item.name);
    std::string name = file_stem_of(signature) + ".toml";
    for (int number = 2; !saved.emplace(name, &example).second; ++number)
      name = fmt::format("{}-{}.toml", file_stem_of(signature), number);
    files[name] = example.scenario;
    files[signature_file_of(name)] = signature + '\n';
  }
  if (output_directory_error(directory)) return;
  if (files.empty()) return remove_output_directory(directory);
  fill_output_directory(directory, std::move(files));
  for (const auto& [name, example] : saved)
    example->repeat = command_to_run(std::filesystem::path(directory) / name);
} catch (const CannotRun& error) {
  print_error(fmt::format("the warnings are not saved: {}\n", error.what()));
}

void TrialOutputs::save(report::SearchResult result) const {
  note_interruption(result);
  const report::Conclusion conclusion = report::conclude(result.summary);
  write([&](std::size_t format) {
    return is_regular(format) ? text_of(format, report::search_formats(), result, conclusion) : "";
  });
}

int TrialOutputs::conclude(report::SearchResult result) const {
  note_interruption(result);
  const report::Conclusion conclusion = report::conclude(result.summary);
  const int written = write(report::search_formats(), result, conclusion);
  say(annotations_of(result, conclusion));
  if (runner::was_signalled()) return kInterrupted;
  return worse(exit_code_of(conclusion), written);
}

}  // namespace hearsay::cli
