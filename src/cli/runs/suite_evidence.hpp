// Writes the files of `hearsay run` for --keep and --html: the most informative run of each scenario, and an
// index page for a *suite*, which is a command with several scenarios.
#pragma once

#include <atomic>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/output/recorded.hpp"
#include "cli/runs/suite.hpp"

namespace hearsay::cli {

class SuiteEvidence {
 public:
  /// Both arguments must outlive this object. For a suite, the constructor removes what an earlier command
  /// saved under --keep.
  SuiteEvidence(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options);

  /// Resets the per-scenario state. Call this before the runs of each scenario.
  void begin();

  // The next three functions are called from the threads of the runs.

  /// Whether a run should be recorded. `is_first` says that it has the scenario's first seed.
  bool wants_recording(const scenario::Scenario& run, bool is_first);
  void add_recording(const scenario::Scenario& run, triage::RecordedRun recorded);

  /// Call this when a run throws `CannotRun`. Such a run returns no logs, so with --keep the first run of a
  /// scenario that throws is repeated to collect them.
  void collect_logs_of_error(const scenario::Scenario& run);

  /// Call this after the runs of a scenario. It renders the page of the recorded run, and saves the run under
  /// --keep. `index` is the position of `result` among all results. Throws `CannotRun`.
  void add(std::size_t index, const report::Result& result);
  /// Saves the error and the logs of a scenario that could not run, replacing older logs.
  void add_error(const scenario::Scenario& scenario, const std::string& why);

  /// Writes the pages of a suite, and returns the text for --html.
  std::string finish(const report::Results& results, const report::Conclusion& conclusion);

  /// Returns the lines that point the user to the saved directories.
  const std::string& next_steps() const { return next_steps_; }

 private:
  std::string unique_name(const scenario::Scenario& scenario);
  std::string directory_of_pages() const;

  const RunOptions& options_;
  bool is_suite_;
  bool has_programs_;
  triage::WorstRecording recording_;
  std::atomic<bool> has_error_ = false;
  std::map<std::string, std::string> logs_of_error_;  // The logs of the run that threw, by file name.
  std::set<std::string> names_;
  std::map<std::string, std::string> pages_;  // The HTML pages, by file name.
  std::multimap<std::size_t, std::string> linked_pages_;
  std::multimap<std::size_t, std::string> kept_files_;
  std::string next_steps_;
};

/// Whether `file` is in `directory`, or in one of its subdirectories.
bool lies_in(const std::string& file, const std::string& directory);

}  // namespace hearsay::cli
