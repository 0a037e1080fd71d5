#pragma once

#include <string>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::runner {

/// All worlds, protocols and faults that a scenario may name.
const scenario::Registry& known();

/// Reads a scenario from a text, which errors call `file`. Applies `settings` on top, and checks everything.
/// Throws InputError.
scenario::Scenario load_text(const std::string& text, const std::string& file,
                             const std::vector<std::string>& settings);

/// Checks what the scenario reader cannot check. Throws InputError.
void validate(const scenario::Scenario& scenario);

}  // namespace hearsay::runner
