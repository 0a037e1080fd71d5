#pragma once

// Reads [gossip]: a protocol or a preset, and the parameters that the protocol declares.

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"

namespace hearsay::scenario {

/// Reads [gossip], and reports its errors. A missing parameter gets the default of the preset, or else that
/// of the protocol.
GossipConfig read_gossip(Fields fields, const Registry& known, const ClusterNames& members);

/// If --set selects a protocol or a preset, removes the file's parameters that no longer apply. For a
/// protocol, those are the parameters that it does not declare. For a preset, they are all parameters.
void drop_inapplicable_parameters(Table& tree, const Registry& known);

/// Removes such parameters from `base`, if `over`, which will be merged over `base`, selects a protocol or
/// another preset.
void drop_inapplicable_parameters(Table& base, Table& over, const Registry& known);

}  // namespace hearsay::scenario
