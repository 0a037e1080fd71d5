#pragma once

// The standard suite for built-in nodes. The folder scenarios/resilience is this suite for 12 nodes.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::search {

/// The other files of the suite extend this one.
inline constexpr const char* kFaultFreeFile = "calm.toml";

struct SuiteFile {
  std::string name;
  std::string purpose;       ///< It is the comment at the top of the file.
  std::string keys;          ///< TOML, without `extends`
  std::string why_not = {};  ///< Why the file does not fit this cluster. It is empty if it does.
};

/// Fits the faults to the nodes of `scenario`, and their times to its gossip interval. The first file is
/// kFaultFreeFile, which is to extend `scenario`.
std::vector<SuiteFile> builtin_suite(const scenario::Scenario& scenario);

}  // namespace hearsay::search
