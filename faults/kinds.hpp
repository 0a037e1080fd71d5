#pragma once

// The table of fault kinds, and queries on the faults of a scenario. Each kind has one source file, and one
// entry in kinds.cpp.

#include <array>
#include <cstdint>
#include <vector>

#include "faults/fault.hpp"

namespace hearsay::faults {

/// All kinds, sorted by name.
const std::vector<Kind>& kinds();

/// These two return the kind with this name, or the kind of a rule. The kind must exist.
const Kind& kind_named(std::string_view name);
const Kind& kind_of(const scenario::Fault& rule);

/// Returns the generator of random faults with this name, and the kind that it belongs to. Both are null if
/// there is none.
std::pair<const Kind*, const FaultGenerator*> generator_named(std::string_view name);

/// A partition's key `between` lists pairs of sides that cannot reach each other. Returns the nodes on both
/// sides of each pair, as drawn for this opening of its window. Empty for other kinds of fault.
std::vector<std::array<std::vector<NodeId>, 2>> sides_of(const scenario::Fault& rule, std::uint64_t seed,
                                                         NodeId nodes, std::uint64_t opening = 0);

/// Returns the most that the latency and the delay faults of a scenario can add up to, for a message that
/// carries one version.
LongestDuration longest_delay_in(const scenario::Scenario& scenario);

/// Returns the problems of a scenario's faults that the scenario reader does not check, such as the sum of
/// their delays.
std::vector<InputProblem> problems(const scenario::Scenario& scenario);

/// Whether the rule is lasting: it has an effect for as long as its window is open, like `pause`. The other
/// rules act at one moment, like `kill`.
bool is_lasting(const scenario::Fault& rule);

/// These two return the traffic of servers that a rule hits, and the templates that describe it.
TargetTraffic target_of(const scenario::Fault& rule);
Templates templates_of(const scenario::Fault& rule);

/// Returns how the rule takes nodes down, or nothing if it takes none down.
std::optional<Takedown> takedown_in(const scenario::Fault& rule);

/// A node that is not part of the cluster at first, because a `join` fault starts it later.
struct LateNode {
  NodeId node;
  bool is_listed;  ///< Whether the other nodes have it in their peer lists from the start.
};
std::vector<LateNode> late_nodes(const scenario::Scenario& scenario);

}  // namespace hearsay::faults
