#pragma once

// The parts of `check` that make no run.

#include "compare/check.hpp"

namespace hearsay::compare {

/// Gives a scenario the results that it is compared with.
void attach(baseline::BaselineEntry before, const CheckTerms& terms, CheckJob& work);

/// Notes in `work` how the keys differ.
void compare_keys(baseline::BaselineEntry& before, const CheckTerms& terms, CheckJob& work);

/// Says why the scenario cannot be compared with its entry in the baseline: "cluster.nodes is 5 and was 3".
std::vector<std::string> mismatches(const baseline::BaselineEntry& before,
                                    const scenario::Scenario& scenario);

/// The time in which a user's program ran: "virtual" or "real". Empty without a program.
std::string time_of(const metrics::Outcome& outcome);

/// With an older program, the outcome is that of `work.older`.
baseline::BaselineEntry entry_of_baseline(const CheckJob& work, const metrics::Outcome& outcome,
                                          const CheckTerms& terms);

/// How a scenario stands in its suite.
struct PlaceInSuite {
  double error;            ///< It is one part of the command's error.
  std::uint32_t max_runs;  ///< The check may make so many, unless `why_cut_short` has a reason.
  std::string why_cut_short = {};
  std::set<std::string> new_in_suite = {};
};

/// Judges the runs so far.
report::CheckResult evaluated_check(const CheckJob& work, metrics::Outcome outcome, const CheckTerms& terms,
                                    const PlaceInSuite& place);

}  // namespace hearsay::compare
