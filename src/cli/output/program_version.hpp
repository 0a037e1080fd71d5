#pragma once

// Identifies the programs that the nodes run, with their versions and hashes, for reports.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the files that the scenario was read from, and the programs and scripts that its commands name. No
/// output may overwrite them.
std::vector<std::string> files_needed_by(const scenario::Scenario& scenario);

/// Returns the name of the program that `command` starts, and what it prints for --version when run on a
/// simulated machine: "redis-server (Redis server v=7.2.4)". Empty if it prints no version. For a container,
/// returns the image instead.
std::string name_and_version(const scenario::Scenario& scenario, const std::string& command);

/// Returns the scripts, programs or images that the nodes run, without directories, such as "node.py". Empty
/// for built-in nodes.
std::string short_name_of_programs(const scenario::Scenario& scenario);

/// Describes each distinct program that the nodes run, starting with that of node `first`: "python3 (Python
/// 3.11.2; 6831736 bytes, XXH3 0123456789abcdef) with node.py (4711 bytes, XXH3 …)".
std::string programs_in_words(const scenario::Scenario& scenario, NodeId first = 0);

}  // namespace hearsay::cli
