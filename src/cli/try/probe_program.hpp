#pragma once

// Identifies the user's program for `try` and `init`: by its description, or else by starting it.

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
  std::string workload;  ///< The Maelstrom workload; if empty, a probe detects it.
  std::optional<NodeId> nodes;
  bool crash = false;
  std::string from;  ///< The old release (--from), as the user wrote it.
  std::vector<std::string> set;

  /// Adds --workload, --nodes, --from and --set, and returns them.
  std::vector<CLI::Option*> add_to(CLI::App& command);

  /// Returns the options as command-line text, such as " --workload g-set --nodes 3".
  std::string options() const;

  /// Returns the paths that --set assigns to `nodes.shared`: real files and directories that all nodes may
  /// change. A program may need them in order to start, even before it has a description.
  std::vector<std::string> shared_paths() const;
};

struct ProbeResult {
  search::ProgramUnderTest program;
  std::vector<std::string> other_workloads;  ///< Further workloads that the program also implements.
  std::vector<std::string> files = {};  ///< The files from which the descriptions of both releases were read.
};

/// Thrown for a server that has no description.
struct UnknownServer : CannotRun {
  UnknownServer(const std::string& command, drafting::InitialProbe its_ports);
  drafting::InitialProbe ports;
};

/// Starts the program on a simulated machine to see whether it is a server. Throws `UnknownServer` if it
/// opens a port. Otherwise returns what that short run observed.
drafting::InitialProbe refuse_server(const std::string& command, const ProgramOptions& options);

/// Loads the description of the program, or else starts the program and detects its Maelstrom workload. It
/// may fork, so call it before any worker thread starts. Returns nothing if interrupted. Throws `CannotRun`
/// if the program cannot be tested.
std::optional<ProbeResult> probe_program(const std::string& command, const ProgramOptions& options);

}  // namespace hearsay::cli
