#pragma once

// The parts of `check` that start no runs.

#include "compare/check.hpp"

namespace hearsay::compare {

/// Gives a job the old results that it is compared with.
void attach(baseline::BaselineEntry before, const CheckTerms& terms, CheckJob& work);

/// Records in `work.notes` how the job's keys differ from those of `before`.
void compare_keys(baseline::BaselineEntry& before, const CheckTerms& terms, CheckJob& work);

/// Returns the reasons why the scenario cannot be compared with its baseline entry, such as "cluster.nodes is
/// 5 and was 3".
std::vector<std::string> mismatches(const baseline::BaselineEntry& before,
                                    const scenario::Scenario& scenario);

/// Returns the kind of time in which a user's program ran: "virtual" or "real". Empty for built-in nodes.
std::string time_of(const metrics::Outcome& outcome);

/// Converts an outcome to a baseline entry. If `work.older` is set, the outcome must be from that scenario.
baseline::BaselineEntry entry_of_baseline(const CheckJob& work, const metrics::Outcome& outcome,
                                          const CheckTerms& terms);

/// What the evaluation of one scenario needs to know about the whole suite.
struct PlaceInSuite {
  /// This scenario's probability of reporting a false regression in one test: the command's total, divided
  /// among all tests.
  double error;
  std::uint32_t max_runs;  ///< The maximum number of runs that the scenario may get, unless it is cut short.
  std::string why_cut_short = {};
  std::set<std::string> new_in_suite = {};
};

/// Compares the runs so far with the job's old results, and returns the verdict.
report::CheckResult evaluated_check(const CheckJob& work, metrics::Outcome outcome, const CheckTerms& terms,
                                    const PlaceInSuite& place);

}  // namespace hearsay::compare
