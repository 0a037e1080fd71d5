#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the scenario text for a name that is not a scenario file: a known server, or "FILE#ID" for a
/// failure saved in the file of a search. Returns nothing for any other name.
std::optional<std::string> scenario_text_for_name(const std::string& name);

/// Loads and validates the scenarios in `paths`, with the overrides in `settings`. A directory stands for its
/// non-hidden .toml files, sorted by name. Throws one `InputError` with the problems of all files.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings);

}  // namespace hearsay::cli
