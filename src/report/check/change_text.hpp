#pragma once

// The words for one compared metric.

#include <string>
#include <string_view>
#include <vector>

#include "regression/change.hpp"

namespace hearsay::report {

/// Returns "commit rate" or "messages a run". CI systems know the cases of JUnit by it, so it never changes.
std::string name(const regression::Change& change);

/// Returns the name that people see: "failure detection time (detection)".
std::string plain_name(const regression::Change& change, bool has_key = true);

/// Returns "99.8%", "200ms", "never" or "-" for `before` or `now` of a change.
std::string format_value(const regression::Change& change, double value);

/// Returns the new value. A lower bound has ">" before it.
std::string format_new_value(const regression::Change& change);

/// Whether a metric has changed, but its two figures read alike. Its tail then stands for them, if it has
/// one.
bool has_equal_figures(const regression::Change& change);

/// Whether the tail stands for the figures.
bool shows_tail(const regression::Change& change);

/// Returns "late or lost" or "7s or more".
std::string range_of_tail(const regression::Change& change);

/// Returns the command that shows the worst run of a change. `show` runs its scenario once. If it can, the
/// command expects what the baseline met, so that the run fails and tells why.
std::string command_for(const regression::Change& change, const std::string& show);

/// Returns "-0.77 pt", "+66%" or "40×". It is empty if the two values have no such difference.
std::string size_of(const regression::Change& change);

/// Returns "commit rate: 99.8% before, 97.1% now".
std::string change_text(const regression::Change& change);

/// Returns "same", "not compared" and so on.
std::string_view to_string(regression::Status status);

/// Returns the name of a reason in JSON.
std::string_view to_string(regression::Reason reason);

/// Returns the reason as a clause: "a crash changes all times and all traffic".
std::string explanation_of(const regression::Change& change);

/// Returns "The worst runs have the seeds 7, 12, 30".
std::string worst_runs(const regression::Change& change);

/// Whether another change says the same, and more exactly. A signature does so for the count of its check,
/// and each of them for the expectation that this count is 0.
bool is_restated(const regression::Change& change, const std::vector<regression::Change>& all);

/// Returns one sentence for each reason why metrics are `status`. It names these metrics.
std::vector<std::string> sentences_on(regression::Status status,
                                      const std::vector<regression::Change>& changes);

}  // namespace hearsay::report
