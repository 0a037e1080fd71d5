#pragma once

// The options with which `try` and `init` describe a user's program.

#include <CLI/CLI.hpp>

#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "questions/try/attempt.hpp"

namespace hearsay::cli {

struct SubjectOptions {
  std::string workload;  ///< empty: the probe finds it
  std::optional<NodeId> nodes;
  bool crash = false;

  /// Adds --workload and --nodes, and returns them.
  std::vector<CLI::Option*> add_to(CLI::App& command);

  /// These two as text: " --workload g-set --nodes 3".
  std::string options() const;
};

struct Probed {
  questions::Subject subject;
  std::vector<std::string> other_workloads;  ///< that it solves, too
};

/// Starts the program, and finds its workload. Call it before there are threads. Returns nothing if
/// interrupted. Throws CannotRun if the program cannot be tested.
std::optional<Probed> probe_subject(const std::string& command, const SubjectOptions& options);

}  // namespace hearsay::cli
