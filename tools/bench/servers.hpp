#pragma once

#include <string>
#include <vector>

namespace hearsay::bench {

/// Prints how many virtual seconds of each description pass in one second of processor time. Without `files`,
/// takes the descriptions that come with Hearsay. Skips a server that cannot run.
void run_servers(std::vector<std::string> files, const std::vector<std::string>& settings, unsigned rounds);

}  // namespace hearsay::bench
