#pragma once

// The tables of results, which text and Markdown share.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "report/report.hpp"
#include "report/table.hpp"

namespace hearsay::report {

/// Has one line for each scenario. It shows the file of a scenario whose name another one has, too.
Table summary_of(const std::vector<Result>& results, const std::vector<MissingResult>& missing,
                 const TextStyle& style);

/// One line per fault: its evidence.
Table faults_of(const metrics::Outcome& outcome);

/// Says how a fault was understood. Empty if the scenario lacks it: a client has added it to a live cluster.
std::string description_of(const metrics::FaultHits& fault, const Result& result);

/// For each fault: how it was understood, and what it hit.
Table faults_with_hits(const Result& result, std::size_t max = SIZE_MAX);

/// One line per metric. Without details, it leaves out the rare ones that decide nothing.
Table metrics_of(const Result& result, bool has_details);

/// One line per expectation: a mark, its plain name, the expectation, why.
Table expectations_of(const Result& result);

/// Returns the metric of a check that the expectation with this index is about, or null.
const scenario::MetricSpec* metric_of(const Result& result, std::size_t expectation);

/// Returns what such an expectation means, in plain words. It is empty if the expectation says that itself.
std::string_view plain_name_of(const Result& result, std::size_t expectation);

std::string mark_of(const verdict::ExpectationResult& evaluated, const TextStyle& style);

/// An expectation with its phase, and with a mark if it is only a warning.
std::string in_full(const verdict::ExpectationResult& evaluated);

/// How many acknowledged writes the rates leave out, for example since a fault excuses their loss.
std::uint64_t unchecked_writes(const metrics::Outcome& outcome);

/// Sentences on the versions that missed only nodes that were down. They name these nodes.
std::vector<std::string> lost_to_down_nodes(const metrics::Outcome& outcome);
std::uint64_t count_lost_to_down_nodes(const metrics::Outcome& outcome);

/// Says which restarted nodes lack how many versions at the end. Empty for programs, whose checks tell that.
std::string describe_missing_after_restart(const metrics::Outcome& outcome);

/// Those sentences, and one on each other lost version: how far it got, and which faults dropped the messages
/// to nodes that lack it. If there are many, the last sentence says how many more there are.
std::vector<std::string> lost_versions(const metrics::Outcome& outcome);

}  // namespace hearsay::report
