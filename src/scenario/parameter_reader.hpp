#pragma once

// Reads the parameters of a fault or a protocol, as its declaration names them.

#include "base/parameter.hpp"
#include "scenario/fields.hpp"

namespace hearsay::scenario {

/// The parameter must outlive its key.
DeclaredKey key_of(const Parameter& declared);

/// Nothing if the parameter has no default. One that counts nodes is lowered to the number of nodes.
std::optional<Value> default_of(const Parameter& declared, const ClusterNames& members = {});

/// Puts the written value of `declared` into `parameters`, or else the default. Reports what is wrong.
void read_parameter(const Parameter& declared, const ClusterNames& members, Fields& fields,
                    Parameters& parameters);

}  // namespace hearsay::scenario
