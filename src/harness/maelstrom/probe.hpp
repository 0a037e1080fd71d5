#pragma once

// Finds out whether an unknown program starts as a Maelstrom node, and which workloads it implements.

#include <functional>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::harness {

struct UnknownProgram {
  std::string command;
  NodeId nodes = 5;
  /// The workload, if the user has named one. The probe then checks only that all nodes start.
  std::string workload = {};
  std::function<bool()> is_interrupted = {};
  /// The paths that nodes share with the real machine: the key `shared` in [nodes].
  std::vector<std::string> shared = {};
};

struct WorkloadProbe {
  std::vector<std::string> workloads = {};  ///< In the order of `workload::kinds()`.
  std::string why_not = {};  ///< If `workloads` is empty, the reason. It may have several lines.
  bool interrupted = false;
};

/// Probes the program, with a new cluster for each workload. It uses virtual time if the program can run in
/// it.
WorkloadProbe probe(const UnknownProgram& program);

}  // namespace hearsay::harness
