#pragma once

// Reads the declared parameters of a fault, a protocol or a check.

#include "base/parameter.hpp"
#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// Returns the key for a parameter. `declared` must outlive the result.
DeclaredKey key_of(const Parameter& declared);

/// Returns the default of a parameter, or nothing if it has none. A default that counts nodes is capped at
/// the size of the cluster.
std::optional<Value> default_of(const Parameter& declared, const ClusterNames& members = {});

/// Stores the value of `declared` in `parameters`, or its default if the key is missing. Reports errors
/// through `fields`.
void read_parameter(const Parameter& declared, const ClusterNames& members, Fields& fields,
                    Parameters& parameters);

}  // namespace hearsay::scenario
