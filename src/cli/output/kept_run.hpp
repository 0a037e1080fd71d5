#pragma once

// One run of programs, kept in a folder: its scenario, logs, messages, result and page.

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

#include "cli/output/output.hpp"
#include "cli/output/recorded.hpp"
#include "results/report/report.hpp"
#include "results/report/tried.hpp"
#include "search/minimize.hpp"

namespace hearsay::cli {

inline constexpr const char* kScenarioFile = "scenario.toml";
/// The scenario that found the failure, before it was shrunk. Its ending keeps it out of suites.
inline constexpr const char* kOriginalFile = "scenario.toml.orig";
/// One line with the signature that the folder is about.
inline constexpr const char* kSignatureFile = "signature.txt";

/// What shrinking has shown of a failure.
struct Shrinking {
  std::string original = {};  ///< The scenario before shrinking. It is empty if there was none.
  std::vector<search::Threshold> thresholds = {};
};

/// "hearsay run FILE"
std::string command_to_run(const std::string& file);

/// Adds `--keep DIR`. It refuses a folder that cannot be Hearsay's.
void add_keep(CLI::App& command, std::string& folder, const std::string& meaning);

/// Fills the folder. The recorded run must have a journal. If it fails, its report is about the failure or
/// the warning that is `told`, or else about the gravest failure. Returns the effort of the runs that the
/// report has needed. Throws CannotRun.
measure::Effort keep_run(const std::string& folder, const std::string& toml, const report::Result& result,
                         const Recorded& recorded, const record::Example& told = {},
                         const Shrinking& shrinking = {});

/// The page of one search, for the file `path`.
std::string page_of_search(const record::Record& search, const std::string& path);

/// What `try` and `test` write besides their text.
class TrialOutputs : public Outputs {
 public:
  /// Adds the formats and --keep. Only a search `has_page`.
  void add_all_to(CLI::App& command, bool has_page = false);

  void keep_in(std::string folder) { folder_ = std::move(folder); }

  /// Gives a failure its folder, and writes its scenario there. That takes no run. Unless one of the
  /// `others` has it, the failure gets the folder of --keep, in place of all that an earlier search left.
  /// Each further one gets a subfolder. If the folder cannot be written, only says so.
  void keep_scenario(record::Example& failure,
                     const std::map<record::Item, record::Example>& others = {}) const;

  /// Replaces the files in the folder of a failure by those of a run of its scenario. It makes that run,
  /// unless `recorded` has it. Says where, and shows the log of a crash. Does nothing if the failure has no
  /// folder.
  /// Returns the effort of its runs.
  measure::Effort keep_run_of(record::Example& failure, Recorded recorded = {},
                              const Shrinking& shrinking = {}) const;

  /// Writes the formats that were asked for, and returns the exit code. After an interruption, that is
  /// never 0.
  int conclude(report::Tried tried) const;

  /// Writes only those that go to regular files, in case there is no time left to conclude.
  void save(report::Tried tried) const;

 private:
  std::string in_format(const report::Tried& tried, std::size_t format) const;

  std::string folder_ = "hearsay-failure";
};

}  // namespace hearsay::cli
