// A read without a timeout waits for ever if its peer has lost the connection, or never answers.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "metrics/finding.hpp"

namespace hearsay::harness {

/// It has a further sentence for each node that waits.
using StuckReads = std::map<NodeId, std::string>;
StuckReads stuck_reads_in(const Cluster& cluster);

/// Adds to each finding that time has not mended which of its nodes still waits, on which connection, and
/// since when.
void name_stuck_reads(const StuckReads& stuck, std::vector<metrics::Finding>& findings);

}  // namespace hearsay::harness
