#pragma once

// Turns a self-contained scenario into a shorter one that `extends` the program's description.

#include "scenario/scenario.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::triage {

/// Returns, as TOML, the keys of `file.rest` that differ from `description`. They also override the
/// description's faults and expectations. `command` is the node command of the self-contained scenario.
std::string keys_beyond(const scenario::Scenario& description, testgen::TestCase file,
                        const std::string& command);

}  // namespace hearsay::triage
