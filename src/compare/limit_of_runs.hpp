#pragma once

// The search of `hearsay limit` for a condition on single runs, such as `false_deaths == 0`. The condition
// fails at a value as soon as one run violates it. The search bisects between a value that holds and one that
// fails. The value that holds must finally do so in `kRunsToHold` runs.

#include <cstdint>
#include <string>
#include <vector>

#include "compare/limit.hpp"

namespace hearsay::compare {

inline constexpr std::uint32_t kRunsToHold = 20;

/// Returns the scenario with the condition `until` in place of its expectations.
scenario::Scenario expecting_only(const std::string& until, scenario::Scenario scenario);

/// Runs the search, and fills in the rows of `limit`. Throws `InputError` if no run of the first row measures
/// the condition's metric.
void search_runs(runner::Runner& runner, const std::vector<Variant>& variants, const SearchOptions& options,
                 runner::Listener& listener, report::LimitResult& limit);

}  // namespace hearsay::compare
