#pragma once

// What `hearsay try` says about single runs, and about its search.

#include <string>

#include "metrics/outcome.hpp"
#include "search/suite/test.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::search {

/// Whether a map has wrong values at the end, also if a fault excuses that.
bool has_wrong_keys(const metrics::ProgramResult& run_result);

/// Whether a fault silenced some node, and no other one ever declared it dead.
bool goes_unnoticed(const Test& test, const TestResult& result);

/// How many writes nodes acknowledged, and why not all, as further sentences. Empty if they acknowledged all.
std::string refusals_in(const TestResult& result);

/// Whether the writes reached all nodes, and how fast.
std::string of_versions(const Test& test, const metrics::Outcome& outcome);

/// Of a run that passed.
std::string what_held(const Test& test, const TestResult& result);

/// The same in one short line. It leaves out what every pass says.
std::string in_brief(const Test& test, const TestResult& result,
                     const std::optional<metrics::ExtendedWait>& overtime);

/// "after more than 20s and at most 40s without faults"
std::string how_late(const metrics::ExtendedWait& overtime);

std::string what_failed(const verdict::Failure& failure, const TestResult& result);

/// Returns the same in a few words, without evidence and advice.
std::string failure_in_brief(const verdict::Failure& failure, const TestResult& result);

std::string why_untested(const verdict::ScenarioResult& evaluation);

/// A warning if a run without faults sent far more messages than its nodes need. Else empty.
std::string waste_in(const Test& fault_free, const metrics::Outcome& outcome);

/// "7 nodes, 30 writes, a partition and loss"
std::string in_short(const Test& test);

/// What stands before the text of a run of the search: "with 7 nodes and loss: ". Empty for a fixed row.
std::string lead_of(const Test& test);

/// Rounds a time up to two digits or so.
Duration rounded_up(Duration time);

}  // namespace hearsay::search
