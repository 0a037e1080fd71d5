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
  const Registry& known;
  const ClusterNames& members;
  RunSchedule schedule;
};

/// The roles of the programs, for ClusterNames.
std::map<std::string, bool, std::less<>> roles_of(const ProgramConfig& programs);

/// Names each fault that has a kind and no name after that kind: "drop", "drop 2" and so on.
void name_faults(std::span<Node> tables);

/// Does the same for the faults of a whole scenario.
void name_faults(Table& scenario);

/// Reads the faults in `tables`. Adds what is wrong with them to `problems`.
std::vector<Fault> read_faults(std::span<Node> tables, const FaultContext& context,
                               std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
