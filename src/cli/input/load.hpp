#pragma once

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Reads every file, and every .toml file of every folder that is not hidden, in order of names. Applies
/// `settings` on top, and checks everything. Throws one InputError with the problems of all files.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings);

}  // namespace hearsay::cli
