#pragma once

// Collects the coverage counters that instrumented programs write when they exit.
//
// Go and LLVM name these files by process id and time, and both repeat from run to run under Hearsay. So each
// program writes to a separate directory, and its files get unique names afterwards. gcov needs none of this,
// since it accumulates into files next to the program's object files.

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::harness {

/// Creates the counter directory for the `number`-th process that is started on `node`, and returns the
/// environment variables that point to it.
std::vector<std::string> variables_for_coverage(const std::string& directory_of_run, NodeId node,
                                                std::uint64_t number);

/// Copies the counters of a run to the directory `into`, which concurrent runs may share. Throws `CannotRun`
/// on failure.
void collect_counters(const std::string& directory_of_run, const std::string& into);

}  // namespace hearsay::harness
