#pragma once

#include <string>
#include <vector>

#include "regression/samples.hpp"

namespace hearsay::regression {

/// Returns the main figures in one short line each, such as "commit rate: 99.2%". A baseline begins with
/// these lines, so that its diff shows what an update has accepted.
std::vector<std::string> summary_of(const Samples& samples);

}  // namespace hearsay::regression
