#pragma once

// Keeps the counters that programs with coverage write when they exit. Go and LLVM name their files by the
// process id and the time, and those repeat from run to run. So each program writes to a folder of its own,
// and its files get new names afterwards. gcov needs none of this: it adds to the files beside the program's
// objects.

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::harness {

/// Makes the folder for the program with this number on a node, and returns the variables that name it.
std::vector<std::string> variables_for_coverage(const std::string& directory_of_run, NodeId node,
                                                std::uint64_t number);

/// Copies the counters of a run into a folder that other runs may share. Throws CannotRun if that fails.
void collect_counters(const std::string& directory_of_run, const std::string& into);

}  // namespace hearsay::harness
