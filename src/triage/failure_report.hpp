#pragma once

// Builds the report for a failure's output directory from the replay of its saved scenario.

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

/// The results of shrinking that the report needs.
struct ShrinkReport {
  std::string original = {};  ///< The scenario before shrinking. Empty if the failure was not shrunk.
  std::vector<testgen::Threshold> thresholds = {};
  std::uint64_t work_left = 200'000;  ///< The work budget for finding a similar run that passes.
  /// The source locations of the data races with this signature in the original run.
  std::set<std::string> races = {};
  /// Whether shrinking gave no result, so that no second run has shown the failure yet.
  bool has_failed = false;
};

/// What a report needs from the command that writes it.
struct ReportContext {
  std::string release;  ///< The name and version of this Hearsay.
  /// Describes the tested programs, starting with that of the given node.
  std::function<std::string(NodeId)> describe_programs;
};

inline constexpr const char* kNotReproduced =
    "The saved scenario did not show this failure when it ran again, so the logs and the page are those of "
    "another run. `run --check-determinism` tests whether the program repeats.";

/// Returns a `[[known]]` entry for the signature, as a Markdown code block. A report ends with these entries,
/// so a caller can append more.
std::string entry_to_accept(const std::string& signature);

/// Whether the replay `run` does not show the failure, and shrinking could not reproduce it either.
bool is_not_reproduced(const scenario::Scenario& scenario, const metrics::Outcome& run,
                       const record::Reproducer& reproducer, const ShrinkReport& shrinking);

/// Returns the report in Markdown, or "" if the run shows no bug. `runner` is used to find a similar run that
/// passes. That search is skipped in real time, where any two runs differ anyway.
std::string report_of_run(runner::Runner& runner, const report::Result& evaluated,
                          const metrics::Outcome& run, const record::Reproducer& reproducer,
                          const ShrinkReport& shrinking, const ReportContext& context);

}  // namespace hearsay::triage
