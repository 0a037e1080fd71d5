#pragma once

// The search of `hearsay limit` for a condition on single runs, such as `false_deaths == 0`. The condition
// fails at a value as soon as one run breaks it. The search halves the distance between a value that holds
// and one that fails. Then the one that holds must do so in kRunsToHold runs.

#include <cstdint>
#include <string>
#include <vector>

#include "compare/limit.hpp"

namespace hearsay::compare {

inline constexpr std::uint32_t kRunsToHold = 20;

/// The scenario with this condition in place of its expectations.
scenario::Scenario expecting_only(const std::string& until, scenario::Scenario scenario);

/// Fills in the rows of `limit`. Throws InputError if no run of the first row shows the metric.
void search_runs(runner::Runner& runner, const std::vector<Variant>& variants, const SearchOptions& options,
                 runner::Listener& listener, report::LimitResult& limit);

}  // namespace hearsay::compare
