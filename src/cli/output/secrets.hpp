// The secrets of all scenarios that this command has read. Its summaries mask them, also those of an error.
#pragma once

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Call this before there are threads.
void note_secrets(const scenario::Scenario& scenario);

/// Longer ones come first.
const std::vector<std::string>& noted_secrets();

}  // namespace hearsay::cli
