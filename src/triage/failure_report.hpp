#pragma once

// Examines the saved run of a failure, and writes the report for its folder.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "report/report.hpp"
#include "runner/runner.hpp"
#include "store/record/record.hpp"
#include "testgen/minimize.hpp"

namespace hearsay::triage {

/// What shrinking has shown of a failure.
struct ShrinkReport {
  std::string original = {};  ///< The scenario before shrinking. It is empty if there was none.
  std::vector<testgen::Threshold> thresholds = {};
  std::uint64_t work_left = 200'000;  ///< The report may use so many steps to find a similar run that passes.
  std::set<std::string> races = {};   ///< The places of the races with this signature in the original run.
  bool has_failed = false;  ///< Shrinking has no result, so no second run has shown the failure yet.
};

/// What a report needs from the command that writes it.
struct ReportContext {
  std::string release;                                   ///< that of Hearsay
  std::function<std::string(NodeId)> describe_programs;  ///< The program of this node comes first.
};

inline constexpr const char* kNotReproduced =
    "The saved scenario did not show this failure when it ran again, so the logs and the page are those of "
    "another run. `run --check-determinism` tests whether the program repeats.";

/// Returns an entry of [[known]] in Markdown. A report ends with those of its bug, so more may follow.
std::string entry_to_accept(const std::string& signature);

/// Whether the replay of a failure lacks that failure.
bool is_not_reproduced(const scenario::Scenario& scenario, const metrics::Outcome& run,
                       const record::Reproducer& reproducer, const ShrinkReport& shrinking);

/// Returns the report in Markdown, or "" if the run shows no bug. `runner` looks for a similar run that
/// passes. In real time two runs differ anyway, so it looks for none.
std::string report_of_run(runner::Runner& runner, const report::Result& evaluated,
                          const metrics::Outcome& run, const record::Reproducer& reproducer,
                          const ShrinkReport& shrinking, const ReportContext& context);

}  // namespace hearsay::triage
