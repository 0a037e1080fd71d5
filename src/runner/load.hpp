#pragma once

#include <string>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// Returns the registry of all worlds, protocols, faults, workloads and metrics that a scenario may name.
const scenario::Registry& known();

/// Parses the scenario in `text`, applies the overrides in `settings` (KEY=VALUE), and validates the result.
/// `file` is the name used in error messages. Throws `InputError`.
scenario::Scenario load_text(const std::string& text, const std::string& file,
                             const std::vector<std::string>& settings);

/// Checks the rules that the scenario reader cannot check, since they need knowledge of faults and metrics.
/// Throws `InputError`.
void validate(const scenario::Scenario& scenario);

}  // namespace hearsay::runner
