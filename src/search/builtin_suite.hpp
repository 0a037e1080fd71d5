#pragma once

// The standard suite for built-in nodes. The directory scenarios/resilience is this suite for 12 nodes.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::search {

/// The fault-free scenario, which the other files of the suite extend.
inline constexpr const char* kFaultFreeFile = "calm.toml";

struct SuiteFile {
  std::string name;
  std::string purpose;       ///< The comment at the top of the file.
  std::string keys;          ///< The file's TOML, without `extends`.
  std::string why_not = {};  ///< Why the file does not suit this cluster. Empty if it does.
};

/// Returns the suite's files, with faults that fit the nodes of `scenario`, and times scaled to its gossip
/// interval. The first file is `kFaultFreeFile`, which must extend `scenario`.
std::vector<SuiteFile> builtin_suite(const scenario::Scenario& scenario);

}  // namespace hearsay::search
