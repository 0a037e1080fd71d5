#pragma once

// The tables of results, which text and Markdown share.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "results/report/report.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {

/// Has one line for each scenario. It shows the file of a scenario whose name another one has, too.
Table summary_of(const std::vector<Result>& results, const std::vector<Missing>& missing,
                 const TextStyle& style);

/// One line per fault: its evidence.
Table faults_of(const measure::Outcome& outcome);

/// Says how a fault was understood. Empty if the scenario lacks it: a client has added it to a live cluster.
std::string description_of(const measure::Evidence& fault, const Result& result);

/// One line per fault: how it was understood.
Table descriptions_of(const Result& result);

/// One line per expectation: a mark, the expectation, why.
Table expectations_of(const verdict::Judgement& judgement, const TextStyle& style);

/// An expectation with its phase, and with a mark if it is only a warning.
std::string in_full(const verdict::Judged& judged);

/// Sentences on the versions that missed only nodes that were down. They name these nodes.
std::vector<std::string> lost_to_down_nodes(const measure::Outcome& outcome);

/// Those sentences, and one on each other lost version: how far it got, and which faults dropped the messages
/// to nodes that lack it. If there are many, the last sentence says how many more there are.
std::vector<std::string> lost_versions(const measure::Outcome& outcome);

}  // namespace hearsay::report
