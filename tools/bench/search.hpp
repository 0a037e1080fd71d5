#pragma once

#include <string>
#include <vector>

namespace hearsay::bench {

/// Prints what `hearsay try` costs for each known server, and the median run of its search. `against` is
/// another Hearsay, or empty.
void run_search(const std::vector<std::string>& servers, const std::string& against, unsigned runs);

}  // namespace hearsay::bench
