#pragma once

// The output of `hearsay try`.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "cli/heartbeat.hpp"
#include "cli/try/probe_program.hpp"
#include "cli/try/try_options.hpp"
#include "report/search/result.hpp"
#include "search/try.hpp"

namespace hearsay::cli {

/// Listens to a search: prints each result as soon as it is recorded, and periodically saves a shard's part
/// file. A new failure is written to disk, in its directory and in the part file, before it is printed.
class TryPrinter final : public search::TryListener {
 public:
  /// All arguments must outlive this object. `record` must hold only the part of this process's shard.
  TryPrinter(const TryOptions& options, const search::ProgramUnderTest& program,
             record::SearchRecord& record);

  report::SearchResult result() const;

  /// Prints the summary, writes the output formats and the part file, and returns the exit code.
  int conclude(const search::LocalSearchState& trial);

  /// Ends a search with --warning: saves the run that showed the warning in a directory. Returns the exit
  /// code.
  int keep_warning();

  std::shared_ptr<void> undisturbed() override;
  void examined(const search::Counterexample& failure, record::Reproducer& reproducer) override;

 private:
  void advanced(double share) override;
  void shrinks(double share) override { heartbeat_.show_side_progress(share); }
  void found(const record::CoverageItem& bug, const search::Test& test,
             record::Reproducer& reproducer) override;
  void recorded(bool has_news) override;
  void progress(const std::string& line) override;
  void takes_long(const std::string& sentence) override;
  metrics::Outcome run_smallest(const scenario::Scenario& scenario, engine::Observer& observer) override;
  void renamed(record::Reproducer& reproducer) override;
  void joined(record::Reproducer& symptom, const record::Reproducer& failure) override;

  bool saves_a_part() const { return options_.shards.shard && options_.warning.empty(); }
  void save_part();
  void print_new(const std::vector<record::TestSummary>& lines);
  std::uint64_t rounds_until(const search::Test& test) const;
  std::string command_to_keep(const record::Reproducer& failure) const;
  std::string command_to_repeat(const search::Test& test) const;
  std::string command_of_search(std::optional<std::uint64_t> rounds, const std::string& warning = "") const;

  const TryOptions& options_;
  const TrialOutputs& outputs_;
  const search::ProgramUnderTest& program_;
  record::SearchRecord& record_;
  record::ShardRecord& part_;
  Duration spent_before_ = part_.spent;
  Duration next_save_ = 0;
  std::size_t saved_signatures_ = 0;
  std::map<std::tuple<std::string, std::string, record::TestSummary::End>, int> printed_;
  runner::Stopwatch stopwatch_;
  double share_done_ = 0;
  Heartbeat& heartbeat_ = heartbeat();
  metrics::SearchEffort effort_of_reports_;
  // The signatures that so far name only a failure's symptom. Shrinking will show which kinds of fault the
  // failure needs, and those are then appended. The part file is not saved while there are any such
  // signatures, since it would keep them incomplete.
  std::set<std::string> provisional_signatures_;
  bool has_printed_explanation_ = false;  // Whether a failure's explanation was the last thing printed.
  /// The recording of the smallest failing run, from `run_smallest`.
  triage::RecordedRun smallest_recording_;
};

/// Prints which program is tested, and which of its expectations are left out.
void print_heading(const std::string& command, const ProbeResult& probed, const TryOptions& options);

}  // namespace hearsay::cli
