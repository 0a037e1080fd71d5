#pragma once

// The options with which `try` and `init` describe a user's program.

#include <CLI/CLI.hpp>

#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/ids.hpp"
#include "discovery/drafting/initial_probe.hpp"
#include "search/suite/test.hpp"

namespace hearsay::cli {

struct ProgramOptions {
  std::string workload;  ///< empty: the probe finds it
  std::optional<NodeId> nodes;
  bool crash = false;
  std::string from;  ///< the old release, as the user named it
  std::vector<std::string> set;

  /// Adds --workload, --nodes, --from and --set, and returns them.
  std::vector<CLI::Option*> add_to(CLI::App& command);

  /// These as text: " --workload g-set --nodes 3".
  std::string options() const;

  /// What --set gives `shared`. A program may need that to start, before it has a description.
  std::vector<std::string> shared_paths() const;
};

struct ProbeResult {
  search::ProgramUnderTest program;
  std::vector<std::string> other_workloads;  ///< that it solves, too
  std::vector<std::string> files = {};       ///< The descriptions of both releases were read from these.
};

/// The error for a server that has no description.
struct UnknownServer : CannotRun {
  UnknownServer(const std::string& command, drafting::InitialProbe its_ports);
  drafting::InitialProbe ports;
};

/// Starts the program on a virtual machine, and returns what that showed. Throws UnknownServer if it opens
/// ports.
drafting::InitialProbe refuse_server(const std::string& command, const ProgramOptions& options);

/// Finds the description of the program, or else starts it, and finds its workload. Call it before there are
/// threads. Returns nothing if interrupted. Throws CannotRun if the program cannot be tested.
std::optional<ProbeResult> probe_program(const std::string& command, const ProgramOptions& options);

}  // namespace hearsay::cli
