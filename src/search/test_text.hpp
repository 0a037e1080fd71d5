#pragma once

// The sentences with which `hearsay try` describes single runs.

#include <string>

#include "metrics/outcome.hpp"
#include "search/suite/test.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::search {

/// Whether some keys of a key-value workload have wrong values at the end, even if that is tolerated because
/// of a fault.
bool has_wrong_keys(const metrics::ProgramResult& run_result);

/// Whether a fault silenced some node, but no other node ever reported it dead.
bool goes_unnoticed(const Test& test, const TestResult& result);

/// Returns text to append to a result, which says how many writes the nodes acknowledged and why they did not
/// acknowledge the rest. Empty if they acknowledged all.
std::string refusals_in(const TestResult& result);

/// Describes whether the writes reached all nodes, and how fast.
std::string of_versions(const Test& test, const metrics::Outcome& outcome);

/// Describes what held in a run that passed.
std::string what_held(const Test& test, const TestResult& result);

/// Like `what_held`, but in one short line, without what is true of every pass.
std::string in_brief(const Test& test, const TestResult& result,
                     const std::optional<metrics::ExtendedWait>& overtime);

/// Returns a phrase such as "after more than 20s and at most 40s without faults".
std::string how_late(const metrics::ExtendedWait& overtime);

std::string what_failed(const verdict::Failure& failure, const TestResult& result);

/// Like `what_failed`, but in a few words, without evidence and advice.
std::string failure_in_brief(const verdict::Failure& failure, const TestResult& result);

std::string why_untested(const verdict::ScenarioResult& evaluation);

/// Returns a warning if a fault-free run sent far more messages than its nodes need, and otherwise "".
std::string waste_in(const Test& fault_free, const metrics::Outcome& outcome);

/// Summarizes a test, for example: "7 nodes, 30 writes, a partition, loss".
std::string in_short(const Test& test);

/// Returns the prefix for the text of a generated run, such as "with 7 nodes, loss: ". Empty for a fixed
/// test.
std::string lead_of(const Test& test);

/// Rounds a time up to about two significant digits.
Duration rounded_up(Duration time);

}  // namespace hearsay::search
