#pragma once

// Reads the [[fault]] tables.

#include <span>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"
#include "scenario/types.hpp"
#include "scenario/window_reader.hpp"

namespace hearsay::scenario {

/// The parts of a scenario against which its faults are validated. Parts that had errors are left unknown.
struct FaultContext {
  const Registry& known;
  const ClusterNames& members;
  RunSchedule schedule;
};

/// Returns the name of each role in [nodes.roles], such as "replica", and whether the role's pattern captures
/// a related node, such as the replica's primary. This is the value of `ClusterNames::roles`.
std::map<std::string, bool, std::less<>> roles_of(const ProgramConfig& programs);

/// Gives each unnamed fault a unique name after its kind: "drop", "drop 2" and so on.
void name_faults(std::span<Node> tables);

/// Names the faults in the tree of a whole scenario.
void name_faults(Table& scenario);

/// Reads the faults in `tables`, and appends errors to `problems`.
std::vector<Fault> read_faults(std::span<Node> tables, const FaultContext& context,
                               std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
