#pragma once

// The tables and sentences on a result that the text and Markdown formats share.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "report/report.hpp"
#include "report/table.hpp"

namespace hearsay::report {

/// Returns a table with one line per scenario. Scenarios with the same name are shown by their files.
Table summary_of(const std::vector<Result>& results, const std::vector<MissingResult>& missing,
                 const TextStyle& style);

/// Returns a table with the hit counts and hit rate of each fault.
Table faults_of(const metrics::Outcome& outcome);

/// Describes what a fault does, so that users can see how Hearsay interpreted it. Returns "" if the fault is
/// not in the scenario, because a client added it to a live cluster.
std::string description_of(const metrics::FaultHits& fault, const Result& result);

/// Returns a table with the description and the hits of each of the first `max` faults.
Table faults_with_hits(const Result& result, std::size_t max = SIZE_MAX);

/// Returns a table with one line per metric. Without `has_details`, it omits minor metrics that do not affect
/// the verdict.
Table metrics_of(const Result& result, bool has_details);

/// Returns a table with one line per expectation: its mark, its name and text, and the explanation.
Table expectations_of(const Result& result);

/// Returns the metric of a check that the expectation with this index is about, or null.
const scenario::MetricSpec* metric_of(const Result& result, std::size_t expectation);

/// Returns a descriptive name for an expectation on a check's metric, such as "membership converges". Returns
/// "" for other expectations. For a metric that counts findings, the name claims that there are none, so it
/// also returns "" unless the bound allows only 0.
std::string_view plain_name_of(const Result& result, std::size_t expectation);

std::string mark_of(const verdict::ExpectationResult& evaluated, const TextStyle& style);

/// Returns the text of an expectation, followed by the part of the run to which it is limited (`during`), if
/// any, and by "(warn)" if it only warns.
std::string in_full(const verdict::ExpectationResult& evaluated);

/// Returns the number of acknowledged writes that the commit rate excludes, for example because their loss is
/// tolerated under a fault.
std::uint64_t unchecked_writes(const metrics::Outcome& outcome);

/// Returns sentences on the versions that reached all nodes except some that were down. The sentences name
/// those nodes.
std::vector<std::string> lost_to_down_nodes(const metrics::Outcome& outcome);
std::uint64_t count_lost_to_down_nodes(const metrics::Outcome& outcome);

/// Describes how many versions each restarted node is still missing at the end. Returns "" for programs,
/// whose checks report that.
std::string describe_missing_after_restart(const metrics::Outcome& outcome);

/// Returns the sentences of the two functions above, and one for each other lost version: how many nodes it
/// reached, and which faults dropped its messages. If there are many, a last sentence counts the rest.
std::vector<std::string> lost_versions(const metrics::Outcome& outcome);

}  // namespace hearsay::report
