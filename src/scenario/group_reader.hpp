#pragma once

// Reads [[nodes.group]], which overrides keys of [nodes] for some of the nodes. A group's keys are merged
// over those of [nodes], and the same code reads both.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// Reads the keys that a group may override and that apply to any program: `command`, `dir`, `env`, `values`
/// and `knobs`.
Group read_service(Fields& fields, bool has_image, std::vector<InputProblem>& problems);

/// Reads the groups in `table`, which is [nodes]. `programs` must already hold the other keys of [nodes].
/// Each group's name is added to `programs` as a DNS name, and to `members` as a name by which faults can
/// select the group's nodes.
void read_node_groups(Fields& nodes, const Table& table, ClusterNames& members, ProgramConfig& programs,
                      std::vector<InputProblem>& problems);

/// Adds the default requests to the servers, validates their requests, and sets `programs.server` to the
/// union of the requests of all nodes.
void complete_servers(ProgramConfig& programs, NodeId nodes, const Location& where,
                      std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
