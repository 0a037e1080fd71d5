// A read without a timeout waits for ever if its peer has lost the connection, or never answers.
#pragma once

#include <vector>

#include "measure/finding.hpp"
#include "programs/cluster.hpp"

namespace hearsay::programs {

/// Adds to each finding that time has not mended which of its nodes still waits, on which connection, and
/// since when.
void name_stuck_reads(const Cluster& cluster, std::vector<measure::Finding>& findings);

}  // namespace hearsay::programs
