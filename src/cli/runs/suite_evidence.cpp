#include "cli/runs/suite_evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/output/kept_run.hpp"
#include "cli/output/output_directory.hpp"
#include "report/layout.hpp"
#include "runner/local.hpp"
#include "runner/worlds.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/pattern.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

bool runs_programs(const scenario::Scenario& scenario) { return !scenario.programs.command.empty(); }

bool is_simulated(const scenario::Scenario& scenario) {
  return !runs_programs(scenario) && runner::world_named(scenario.world).deterministic;
}

/// Returns the result of the single `run` among the merged runs of `all`. Its scenario has that run's seed
/// and no `run.repeat`, so that it reproduces only that run.
report::Result result_of_one(const report::Result& all, const metrics::Outcome& run) {
  if (all.outcome.runs == 1 && !all.scenario.run.repeat) return all;
  report::Result one = {all.scenario, run, {}, all.command, {}, all.program};
  scenario::set_seed(one.scenario, run.seed);
  scenario::Table tree = *all.scenario.written;
  tree.set("seed", static_cast<std::int64_t>(run.seed)).table_at("run").erase("repeat");
  one.scenario.written = std::make_shared<const scenario::Table>(std::move(tree));
  one.evaluation = verdict::evaluate(one.scenario, run);
  return one;
}

/// Reruns the worst seed, and replaces `recorded`, the recording of the first run, with it. Keeps `recorded`
/// if the first run is the worst, or if the user interrupts.
void record_worst_run(const report::Result& result, triage::RecordedRun& recorded) {
  const std::uint64_t seed = triage::worst_seed(result);
  if (seed == recorded.outcome->seed) return;
  scenario::Scenario scenario = result.scenario;
  scenario::set_seed(scenario, seed);
  runner::LocalRunner local;
  if (triage::RecordedRun worst = triage::record_run(local, scenario);
      worst.outcome && !worst.outcome->interrupted)
    recorded = std::move(worst);
}

}  // namespace

bool lies_in(const std::string& file, const std::string& directory) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::relative(file, directory, error);
  return !path.empty() && *path.begin() != "..";
}

SuiteEvidence::SuiteEvidence(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options)
    : options_(options),
      is_suite_(scenarios.size() > 1),
      has_programs_(std::ranges::any_of(scenarios, runs_programs)) {
  if (is_suite_ && options.wants_page() && !directory_of_pages().empty())
    if (const std::optional<std::string> why = output_directory_error(directory_of_pages()))
      throw InputError(fmt::format("--html: the pages of the scenarios need the folder {}, but {}",
                                   directory_of_pages(), *why));
  if (is_suite_ && has_programs_ && !options.keep.empty())
    fill_output_directory(options.keep, {}, Subdirectories::replace);
}

void SuiteEvidence::begin() {
  recording_.take();
  has_error_ = false;
  logs_of_error_.clear();
}

/// A simulation is much faster without a recorder. So only its first run is recorded, and `add` later repeats
/// the worst one.
bool SuiteEvidence::wants_recording(const scenario::Scenario& run, bool is_first) {
  if (!options_.wants_page() && (!runs_programs(run) || options_.keep.empty())) return false;
  return is_simulated(run) ? is_first : recording_.wants(run.seed);
}

void SuiteEvidence::add_recording(const scenario::Scenario& run, triage::RecordedRun recorded) {
  recording_.offer(run, std::move(recorded));
}

void SuiteEvidence::collect_logs_of_error(const scenario::Scenario& run) {
  if (runs_programs(run) && !options_.keep.empty() && !has_error_.exchange(true))
    logs_of_error_ = logs_of_error(run);
}

std::string SuiteEvidence::unique_name(const scenario::Scenario& scenario) {
  static const scenario::Pattern odd(R"([\x00-\x20\x7f]|^\.)");
  const std::string stem = odd.replaced(std::filesystem::path(scenario.file).stem().string(), "-");
  std::string name = stem;
  for (int number = 2; !names_.insert(name).second; ++number) name = fmt::format("{}-{}", stem, number);
  return name;
}

/// Returns the directory for the pages of a suite's scenarios, beside the index. Empty if --html does not
/// name a regular file.
std::string SuiteEvidence::directory_of_pages() const {
  const std::size_t html = report::formats().size();
  return options_.outputs.is_regular(html)
             ? std::filesystem::path(options_.outputs.file_of(html)).replace_extension().string() + "-pages"
             : "";
}

void SuiteEvidence::add(std::size_t index, const report::Result& result) {
  triage::RecordedRun recorded = recording_.take();
  if (!recorded.outcome) return;
  if (is_simulated(result.scenario)) record_worst_run(result, recorded);
  const std::string name = unique_name(result.scenario);
  if (options_.wants_page()) {
    report::Result shown = result;
    scenario::set_seed(shown.scenario, recorded.outcome->seed);
    pages_[name + ".html"] = page_of(shown, recorded);
    linked_pages_.emplace(index, fmt::format("{}/{}.html", directory_of_pages(), name));
  }
  if (options_.keep.empty() || !runs_programs(result.scenario) ||
      (is_suite_ && result.evaluation.verdict == verdict::Verdict::pass))
    return;
  const std::string directory = is_suite_ ? subdirectory_of_run(options_.keep, name)
                                          : directory_for_run_of(result.scenario.file, options_.keep);
  report::Result one = result_of_one(result, *recorded.outcome);
  if (result.outcome.runs > 1) one.command = command_to_run(directory + '/' + kScenarioFile);
  keep_run(directory, scenario::to_toml(scenario::as_saved(*one.scenario.written)), one, recorded);
  for (const char* const file : {"/page.html", "/report.md"}) kept_files_.emplace(index, directory + file);
  next_steps_ +=
      report::next_step("Logs",
                        fmt::format("{}/page.html (seed {}; the folder also has logs and messages)",
                                    directory, one.scenario.seed),
                        {});
}

void SuiteEvidence::add_error(const scenario::Scenario& scenario, const std::string& why) try {
  if (options_.keep.empty() || !runs_programs(scenario) || lies_in(scenario.file, options_.keep) ||
      (!is_suite_ && !kept_files_.empty()))
    return;
  const std::string directory =
      is_suite_ ? subdirectory_of_run(options_.keep, unique_name(scenario)) : options_.keep;
  std::map<std::string, std::string> files = std::exchange(logs_of_error_, {});
  if (!files.empty()) next_steps_ += report::next_step("Logs", directory, {});
  files["error.txt"] = why + '\n';
  fill_output_directory(directory, std::move(files));
} catch (const CannotRun& error) {
  print_error(fmt::format("{}\n", error.what()));
}

std::string SuiteEvidence::finish(const report::Results& results, const report::Conclusion& conclusion) {
  const auto index_at = [&](const std::string& path, const auto& files) {
    return report::index_page(results, files, {conclusion, {}, path});
  };
  if (is_suite_ && has_programs_ && !options_.keep.empty())
    fill_output_directory(options_.keep,
                          {{"index.html", index_at(options_.keep + "/index.html", kept_files_)}});
  if (!options_.wants_page()) return "";
  if (!is_suite_ && !pages_.empty()) return std::move(pages_.begin()->second);
  if (is_suite_ && !directory_of_pages().empty())
    fill_output_directory(directory_of_pages(), std::move(pages_));
  return index_at(options_.outputs.file_of(report::formats().size()), linked_pages_);
}

}  // namespace hearsay::cli
