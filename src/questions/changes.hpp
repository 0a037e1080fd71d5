#pragma once

// Finds what got worse between two results. `check` and `compare` both use it.

#include <map>
#include <string>
#include <vector>

#include "results/report/report.hpp"
#include "results/verdict/change.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// Keys of a scenario and their values, as scenario::keys_of gives them.
using Keys = std::map<std::string, std::string>;

/// The keys of faults and expectations.
Keys rules_of(const scenario::Scenario& scenario);

/// Whether the faults on nodes are the same as before, apart from their names.
bool same_node_faults(const Keys& before, const scenario::Scenario& now);

/// Whether one of the faults in `keys` takes nodes down.
bool kills_nodes(const Keys& keys);

/// Returns all comparisons, then the new expectations that do not hold. `before` and `keys` belong to the
/// scenario before the change. For `error` see verdict::changes.
std::vector<verdict::Change> changes_since(const verdict::Figures& before, const Keys& keys,
                                           const report::Result& now, double error);

/// Lets the runs of servers last until their traffic after the load is counted, unless the scenario says how
/// long to watch. Returns the settings that do the same.
std::vector<std::string> watch_traffic(scenario::Scenario& scenario);

/// Turns `publish.retry` off, as the first release had it, so that results can be compared with its results.
/// Returns false, and does nothing, if the scenario sets that key itself or has no initiator.
bool set_retry_as_at_first(scenario::Scenario& scenario);

/// The seed of the first run in which the expectation fails. For a rate, the seed of the first run.
std::uint64_t failing_seed(const report::Result& result, std::size_t expectation);

}  // namespace hearsay::questions
