#pragma once

// Finds out whether an unknown program starts as a node, and which workloads it solves.

#include <functional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::harness {

struct UnknownProgram {
  std::string command;
  NodeId nodes = 5;
  std::string workload = {};  ///< if the user named it; then the probe only checks that all nodes start
  std::function<bool()> is_interrupted = {};
  std::vector<std::string> shared = {};  ///< as in [nodes]
};

struct WorkloadProbe {
  std::vector<std::string> workloads = {};  ///< in the order of workload::kinds()
  std::string why_not = {};                 ///< if there is no workload: says why, in one or more lines
  bool interrupted = false;
};

/// Starts a new cluster for each workload that it tries. Time is virtual if the program can have that.
WorkloadProbe probe(const UnknownProgram& program);

}  // namespace hearsay::harness
