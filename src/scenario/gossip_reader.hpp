#pragma once

// Reads [gossip]: a built-in protocol and its parameters. Instead of a protocol, the key `like` may select a
// *preset*: a protocol with defaults that imitate a known program.

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"

namespace hearsay::scenario {

/// Reads [gossip], and reports its errors. A missing parameter gets the default of the preset, or else that
/// of the protocol.
GossipConfig read_gossip(Fields fields, const Registry& known, const ClusterNames& members);

/// If --set selects a protocol or a preset, removes the file's parameters that no longer apply. For a
/// protocol, those are the parameters that it does not declare. For a preset, they are all parameters.
void drop_inapplicable_parameters(Table& tree, const Registry& known);

/// Removes the parameters that no longer apply from [gossip] in `base`, if `over` selects a protocol or a
/// different preset. `over` is the file that will be merged over `base`.
void drop_inapplicable_parameters(Table& base, Table& over, const Registry& known);

}  // namespace hearsay::scenario
