#pragma once

// One run of programs, kept in a folder: its scenario, logs, messages, result and page.

#include <CLI/CLI.hpp>

#include <filesystem>
#include <string>
#include <utility>

#include "cli/output/output.hpp"
#include "cli/output/recorded.hpp"
#include "report/report.hpp"
#include "report/search/result.hpp"
#include "triage/failure_report.hpp"

namespace hearsay::cli {

inline constexpr const char* kScenarioFile = "scenario.toml";
/// The scenario that found a failure has this further ending, which keeps it out of suites.
inline constexpr const char* kEndingOfOriginal = ".orig";
inline constexpr const char* kDefaultFailureDirectory = "hearsay-failure";

/// Returns the logs of a run that throws CannotRun, by the names of their files.
std::map<std::string, std::string> logs_of_error(scenario::Scenario scenario);

/// Returns the signature that a saved scenario is about. It is empty for any other scenario.
std::string saved_signature_of(const std::filesystem::path& scenario);

/// Returns the first words of a signature, joined by hyphens.
std::string file_stem_of(const std::string& signature);

/// "hearsay run FILE"
std::string command_to_run(const std::string& file);

/// Returns the lines that lead to the folder of a run, and to the command that reproduces it.
std::string steps_for_directory(const record::Reproducer& kept, const report::TextStyle& style);

/// Adds `--keep DIR`. It refuses a folder that cannot be Hearsay's.
void add_keep(CLI::App& command, std::string& directory, const std::string& meaning);

/// Fills the folder. The recorded run must have a run log. If it fails, its report is about the failure or
/// the warning of the `reproducer`, or else about the gravest failure. Returns the effort of the runs that
/// the report has needed. Throws CannotRun.
metrics::SearchEffort keep_run(const std::string& directory, const std::string& toml,
                               const report::Result& result, const triage::RecordedRun& recorded,
                               const record::Reproducer& reproducer = {},
                               const triage::ShrinkReport& shrinking = {});

/// What `try` and `test` write besides their text.
class TrialOutputs : public Outputs {
 public:
  /// Adds the formats and --keep. Only a search `has_page`.
  void add_all_to(CLI::App& command, bool has_page = false);

  void keep_in(std::string directory) { directory_ = std::move(directory); }

  /// Gives a failure its folder, and writes its scenario there. That takes no run. Unless one of the
  /// `others` has it, the failure gets the folder of --keep, in place of all that an earlier search left.
  /// Each further one gets a subfolder. If the folder cannot be written, only says so.
  void keep_scenario(record::Reproducer& failure,
                     const std::map<record::CoverageItem, record::Reproducer>& others = {}) const;

  /// Replaces the files in the folder of a failure by those of a run of its scenario. It makes that run,
  /// unless `recorded` has it. Shows what the program said, and then `explanation`. A failure without a
  /// folder gets only the story. Returns the effort of its runs.
  metrics::SearchEffort keep_run_of(record::Reproducer& failure, triage::RecordedRun recorded = {},
                                    const triage::ShrinkReport& shrinking = {},
                                    const std::string& explanation = "") const;

  /// With --keep, saves why `try` cannot go on, and the logs if this scenario cannot be judged either.
  void keep_error(const scenario::Scenario& scenario, const std::string& why) const;

  /// Saves the scenario of each warning, in the place of those of an earlier search, and gives each the
  /// command that shows it. If the folder cannot be written, the warnings keep their commands.
  void keep_warnings(std::map<record::CoverageItem, record::Reproducer>& examples) const;

  /// Writes the formats that were asked for, and returns the exit code. After an interruption, that is
  /// never 0.
  int conclude(report::SearchResult search_result) const;

  /// Writes only those that go to regular files, in case there is no time left to conclude.
  void save(report::SearchResult search_result) const;

 private:
  std::string directory_ = kDefaultFailureDirectory;
};

}  // namespace hearsay::cli
