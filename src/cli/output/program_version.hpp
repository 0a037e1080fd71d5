#pragma once

// Names the programs of the nodes, for reports.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns the files that the scenario was read from, and the programs and scripts that its commands name. No
/// output may replace them.
std::vector<std::string> files_needed_by(const scenario::Scenario& scenario);

/// Returns the program that this command of [nodes] starts, and what it prints for --version on a virtual
/// machine: "redis-server (Redis server v=7.2.4)". The result is empty if the program prints no version.
std::string name_and_version(const scenario::Scenario& scenario, const std::string& command);

/// Returns the scripts, programs or images that the nodes run, without their folders: "node.py". It is empty
/// for built-in nodes.
std::string short_name_of_programs(const scenario::Scenario& scenario);

/// Returns each different program that the nodes run, and begins with that of the node `first`:
/// "python3 (Python 3.11.2; 6831736 bytes, XXH3 0123456789abcdef) with node.py (4711 bytes, XXH3 …)".
std::string programs_in_words(const scenario::Scenario& scenario, NodeId first = 0);

}  // namespace hearsay::cli
