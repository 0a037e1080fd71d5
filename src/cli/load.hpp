#pragma once

#include <string>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// All worlds, protocols and faults that a scenario may name.
const scenario::Known& known();

/// Reads every file, and every .toml file of every folder that is not hidden, in order of names. Applies
/// `settings` on top, and checks everything. Throws one InputError with the problems of all files.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings);

/// The same for one scenario as text, which errors call `file`.
scenario::Scenario load_text(const std::string& text, const std::string& file,
                             const std::vector<std::string>& settings);

/// Checks what the scenario reader cannot check. Throws InputError.
void validate(const scenario::Scenario& scenario);

}  // namespace hearsay::cli
