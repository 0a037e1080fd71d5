#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// The scenario that a name stands for which is no file of a scenario: a known server, or a failure in the
/// file of a search. Nothing for any other name.
std::optional<std::string> text_behind(const std::string& name);

/// Reads every file, and every .toml file of every folder that is not hidden, in order of names. Applies
/// `settings` on top, and checks everything. Throws one InputError with the problems of all files.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths,
                                     const std::vector<std::string>& settings);

}  // namespace hearsay::cli
