#pragma once

// Formats a `regression::Change`, the comparison of one metric, as text.

#include <string>
#include <string_view>
#include <vector>

#include "regression/change.hpp"

namespace hearsay::report {

/// Returns the metric's stable name, such as "commit rate" or "messages a run". It must never change, since
/// CI systems identify JUnit test cases by it.
std::string name(const regression::Change& change);

/// Returns the metric's display name, such as "failure detection time (detection)". `has_key` adds the part
/// in parentheses.
std::string plain_name(const regression::Change& change, bool has_key = true);

/// Formats a value of the change's metric, such as "99.8%", "200ms", "never", or "-" for NaN.
std::string format_value(const regression::Change& change, double value);

/// Formats `change.now`, with a leading ">" if it is only a lower bound.
std::string format_new_value(const regression::Change& change);

/// Whether the metric has changed although its old and new values look the same when formatted.
bool has_same_formatted_values(const regression::Change& change);

/// Whether to show `change.tail` instead of the old and new values, because those look the same when
/// formatted. The tail is the share of the old and of the new runs in which the metric reached a threshold.
bool shows_tail(const regression::Change& change);

/// Describes the threshold of `change.tail`, such as "late or lost" or "7s or more".
std::string range_of_tail(const regression::Change& change);

/// Returns the command that reproduces the worst run of a change. `show` is the command that runs the
/// scenario once. Where possible, the result adds an expectation that the baseline met, so that the run fails
/// and explains why.
std::string command_for(const regression::Change& change, const std::string& show);

/// Returns the size of a change, such as "-0.77 pt", "+66%" or "40×". Returns "" if a value is missing,
/// infinite or a lower bound, or if the ratio is too large to be useful.
std::string size_of(const regression::Change& change);

/// Describes a change in one clause, such as "commit rate fell from 99.8% to 97.1%".
std::string change_text(const regression::Change& change);

/// Returns the name of a status in JSON and tables, such as "same" or "not compared".
std::string_view to_string(regression::Status status);

/// Returns the name of a reason in JSON.
std::string_view to_string(regression::Reason reason);

/// Returns the change's reason as a clause, such as "nodes take longer to start".
std::string explanation_of(const regression::Change& change);

/// Returns a sentence such as "The worst runs have the seeds 7, 12, 30".
std::string worst_runs(const regression::Change& change);

/// Whether `change` is redundant because another change in `all` says the same more precisely. A change in
/// the runs with one signature makes a change in the metric that counts such findings redundant. Either of
/// the two makes a change in the expectation that this metric is 0 redundant.
bool is_restated(const regression::Change& change, const std::vector<regression::Change>& all);

/// Lists the metrics that have `status`, in one sentence per reason.
std::vector<std::string> sentences_on(regression::Status status,
                                      const std::vector<regression::Change>& changes);

}  // namespace hearsay::report
