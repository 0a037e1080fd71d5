#pragma once

// Builds the headline with which the output of a failed `check` begins.

#include <string>

#include "report/check/check.hpp"

namespace hearsay::report {

/// Describes what got worse, how the baseline behaved, and what happened in the worst run.
std::string what_went_wrong(const CheckResult& check, const regression::Change& change);

/// Describes the kind of traffic, and the period of the run, in which `change` was greatest, such as "after
/// the faults, traffic on TCP port 7946 fell from 3 to 0 packets a second". Returns "" if there is no such
/// change.
std::string moved_traffic_in_words(const regression::Change& change, const scenario::Scenario& scenario);

/// Returns `moved_traffic_in_words` as a sentence to append. It begins with ". ", which ends the previous
/// sentence.
std::string sentence_on_traffic(const regression::Change& change, const scenario::Scenario& scenario);

/// If some metric has grown in most scenarios, returns a sentence on it with a trailing space, and otherwise
/// "". If several metrics have, it names the one that has grown most.
std::string change_of_most_scenarios(const CheckResults& checks);

}  // namespace hearsay::report
