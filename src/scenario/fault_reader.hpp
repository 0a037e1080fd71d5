#pragma once

// From the [[fault]] tables to faults.

#include <span>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"
#include "scenario/types.hpp"
#include "scenario/window_reader.hpp"

namespace hearsay::scenario {

/// The parts of a scenario that are read before its faults. Invalid values count as unknown.
struct FaultContext {
  const Known& known;
  const Members& members;
  Course course;
};

/// The roles of the programs, for Members.
std::map<std::string, bool, std::less<>> roles_of(const Programs& programs);

/// Reads the faults in `tables`. Adds what is wrong with them to `problems`.
std::vector<Fault> read_faults(std::span<Node> tables, const FaultContext& context,
                               std::vector<Problem>& problems);

}  // namespace hearsay::scenario
