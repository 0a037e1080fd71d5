#pragma once

// [gossip]: a protocol or a preset, and the parameters that the protocol declares.

#include "scenario/fields.hpp"
#include "scenario/reader.hpp"

namespace hearsay::scenario {

/// Reads the table, and reports what is wrong in it. A parameter that is not written has the default of the
/// preset, or else that of the protocol.
GossipConfig read_gossip(Fields fields, const Registry& known, const ClusterNames& members);

/// If a setting of the command line names the protocol or the preset, removes parameters of the file that
/// were meant for another one. A protocol keeps only the parameters that it declares. A preset keeps none.
void drop_overruled(Table& tree, const Registry& known);

/// The same for `base`, if `over` names the protocol or the preset and is to be merged over it.
void drop_overruled(Table& base, Table& over, const Registry& known);

}  // namespace hearsay::scenario
