#pragma once

// Saves a run of a user's program in a directory: its scenario, logs, messages, result and HTML page.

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
/// The suffix after ".toml" in the file name of a failure's original, unshrunk scenario. A command that is
/// given the directory loads only *.toml, and so skips that file.
inline constexpr const char* kEndingOfOriginal = ".orig";
inline constexpr const char* kDefaultFailureDirectory = "hearsay-failure";

/// Reruns a scenario that threw `CannotRun`, and returns the nodes' logs by file name. Returns no logs if the
/// rerun does not throw.
std::map<std::string, std::string> logs_of_error(scenario::Scenario scenario);

/// Returns the signature of the failure or warning that a scenario was saved for, from the .signature file
/// beside it. Empty if there is none.
std::string saved_signature_of(const std::filesystem::path& scenario);

/// Returns a file name for a signature: its first words, joined by hyphens.
std::string file_stem_of(const std::string& signature);

/// Returns the command "hearsay run FILE".
std::string command_to_run(const std::string& file);

/// Returns the lines that point the user to the report in a saved run's directory, and to the command that
/// reproduces the run.
std::string steps_for_directory(const record::Reproducer& kept, const report::TextStyle& style);

/// Adds `--keep DIR`. The option rejects a path that cannot be an output directory (see
/// output_directory.hpp).
void add_keep(CLI::App& command, std::string& directory, const std::string& meaning);

/// Saves a recorded run, whose outcome must include a `metrics::RunLog`, in `directory`. If the run failed,
/// its report.md covers the failure or warning of `reproducer`, or else the most severe failure. Returns the
/// work of the extra runs that the report needed. Throws `CannotRun`.
metrics::SearchEffort keep_run(const std::string& directory, const std::string& toml,
                               const report::Result& result, const triage::RecordedRun& recorded,
                               const record::Reproducer& reproducer = {},
                               const triage::ShrinkReport& shrinking = {});

/// The outputs of `try` and `test`: the result files, and the directories of failures and warnings.
class TrialOutputs : public Outputs {
 public:
  /// Adds the options for the formats, and --keep. `has_page` also adds --html and --details, which only
  /// `try` has.
  void add_all_to(CLI::App& command, bool has_page = false);

  void keep_in(std::string directory) { directory_ = std::move(directory); }

  /// Assigns a directory to `failure`, and writes its scenario there, without running anything. The first
  /// failure gets the directory of --keep, and replaces whatever an earlier search left there. If one of
  /// `others` already has that directory, the failure gets a subdirectory. A write error is only printed.
  void keep_scenario(record::Reproducer& failure,
                     const std::map<record::CoverageItem, record::Reproducer>& others = {}) const;

  /// Replaces the files in the directory of `failure` with those of a run of its scenario. It makes that run,
  /// unless `recorded` already has it. Then prints the end of the program's log, and `explanation`. For a
  /// failure without a directory, it only prints `explanation`. Returns the work of the runs that it made.
  metrics::SearchEffort keep_run_of(record::Reproducer& failure, triage::RecordedRun recorded = {},
                                    const triage::ShrinkReport& shrinking = {},
                                    const std::string& explanation = "") const;

  /// If --keep was given, saves `why`, the error that stopped `try`. Also saves the nodes' logs if a run of
  /// `scenario` throws `CannotRun` too.
  void keep_error(const scenario::Scenario& scenario, const std::string& why) const;

  /// Saves the scenario of each warning, replacing those of an earlier search, and sets the warning's replay
  /// command to that file. If the directory cannot be written, the warnings keep their previous commands.
  void keep_warnings(std::map<record::CoverageItem, record::Reproducer>& examples) const;

  /// Writes the requested formats, and returns the exit code. After a signal, the code is `kInterrupted`.
  int conclude(report::SearchResult search_result) const;

  /// Writes a preliminary result, in case the process is killed before `conclude`. It writes only to regular
  /// files, which can be overwritten later.
  void save(report::SearchResult search_result) const;

 private:
  std::string directory_ = kDefaultFailureDirectory;
};

}  // namespace hearsay::cli
