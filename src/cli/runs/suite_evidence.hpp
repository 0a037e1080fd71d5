// What `run` leaves with --keep and --html: the run of each scenario that says most, and an index for a
// suite.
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
  /// Both must outlive this object. For a suite, it removes what an earlier command has kept.
  SuiteEvidence(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options);

  /// Call this before the runs of a scenario.
  void begin();

  // The runs of the scenario call the next three from their threads.

  /// Whether to record a run. `is_first` says that it has the scenario's first seed.
  bool wants_recording(const scenario::Scenario& run, bool is_first);
  void add_recording(const scenario::Scenario& run, triage::RecordedRun recorded);

  /// A run that throws CannotRun has no result. So the first such run is repeated, to get its logs.
  void collect_logs_of_error(const scenario::Scenario& run);

  /// Takes the recorded run of the result with this index. Throws CannotRun.
  void add(std::size_t index, const report::Result& result);
  /// Keeps the error and the logs of a scenario that could not run, in the place of older logs.
  void add_error(const scenario::Scenario& scenario, const std::string& why);

  /// Writes the pages of a suite, and returns the text for --html.
  std::string finish(const report::Results& results, const report::Conclusion& conclusion);

  /// Returns the lines that lead to the folders that were filled.
  const std::string& next_steps() const { return next_steps_; }

 private:
  std::string unique_name(const scenario::Scenario& scenario);
  std::string directory_of_pages() const;

  const RunOptions& options_;
  bool is_suite_;
  bool has_programs_;
  triage::WorstRecording recording_;
  std::atomic<bool> has_error_ = false;
  std::map<std::string, std::string> logs_of_error_;  // by the names of their files
  std::set<std::string> names_;
  std::map<std::string, std::string> pages_;  // by the names of their files
  std::multimap<std::size_t, std::string> linked_pages_;
  std::multimap<std::size_t, std::string> kept_files_;
  std::string next_steps_;
};

/// Whether a file lies in a folder, or below it.
bool lies_in(const std::string& file, const std::string& directory);

}  // namespace hearsay::cli
