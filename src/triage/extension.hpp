#pragma once

// Shortens a whole scenario to one that extends its description.

#include "scenario/scenario.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::triage {

/// Returns the keys of `file.rest` that the description does not give, as TOML. They overrule the
/// description's own faults and bounds. `command` is that of the whole scenario.
std::string keys_beyond(const scenario::Scenario& description, testgen::TestCase file,
                        const std::string& command);

}  // namespace hearsay::triage
