#pragma once

// Reads the parameters of a fault or a protocol, as its declaration names them.

#include "base/parameter.hpp"
#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

/// Puts the written value of `declared` into `parameters`, or else the default. Reports what is wrong.
void read_parameter(const Parameter& declared, const Members& members, Fields& fields,
                    Parameters& parameters);

}  // namespace hearsay::scenario
