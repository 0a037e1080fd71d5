#pragma once

// The table of fault kinds: one file each, and one line in kinds.cpp.

#include <array>
#include <cstdint>
#include <vector>

#include "faults/fault.hpp"

namespace hearsay::faults {

/// All kinds, sorted by name.
const std::vector<Kind>& kinds();

/// The kind with this name, or that of a rule. It must be in the table.
const Kind& kind_named(std::string_view name);
const Kind& kind_of(const scenario::Fault& rule);

/// The generator with this name, and its kind. Both are null if there is none.
std::pair<const Kind*, const FaultGenerator*> generator_named(std::string_view name);

/// Returns the nodes on both sides of each pair of a partition, in this opening of its window. Empty for
/// other kinds of faults.
std::vector<std::array<std::vector<NodeId>, 2>> sides_of(const scenario::Fault& rule, std::uint64_t seed,
                                                         NodeId nodes, std::uint64_t opening = 0);

/// Returns the most that the latency and the delays of a scenario add up to, for messages of one version.
LongestDuration longest_delay_in(const scenario::Scenario& scenario);

/// Returns the problems of a scenario's faults that the scenario reader does not check, such as the sum of
/// their delays.
std::vector<InputProblem> problems(const scenario::Scenario& scenario);

/// Whether the rule acts as long as its window is open, and not at one moment.
bool is_lasting(const scenario::Fault& rule);

/// How the rule takes nodes down. Nothing: it takes none down.
std::optional<Takedown> takedown_in(const scenario::Fault& rule);

/// The nodes that are no part of the cluster at first.
struct LateNode {
  NodeId node;
  bool is_listed;  ///< the others are told of it all the same
};
std::vector<LateNode> late_nodes(const scenario::Scenario& scenario);

}  // namespace hearsay::faults
