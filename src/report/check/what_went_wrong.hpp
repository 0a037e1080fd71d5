#pragma once

// The sentence with which a red `check` begins.

#include <string>

#include "report/check/check.hpp"

namespace hearsay::report {

/// Says what has got worse, what the baseline did, and what happened in the worst run.
std::string what_went_wrong(const CheckResult& check, const regression::Change& change);

/// Returns "TCP port 7946 after the faults went from 3 to 0 packets a second", or "" if no part has moved.
std::string moved_traffic_in_words(const regression::Change& change, const scenario::Scenario& scenario);

/// The same as a further sentence, which begins with the full stop of the one before.
std::string sentence_on_traffic(const regression::Change& change, const scenario::Scenario& scenario);

/// Returns a sentence and a blank if some metric has grown in most scenarios, or else "". Of several such
/// metrics, it names the one that has grown most.
std::string change_of_most_scenarios(const CheckResults& checks);

}  // namespace hearsay::report
