#pragma once

// Finds out whether an unknown program is a server, and of which kind, in short runs called *probes*. The
// program runs on a simulated ("virtual") machine, so it opens no real port.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "host/net/stack.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::drafting {

inline constexpr std::uint16_t kInitialProbePort = 8000;  ///< The value of {port} during a probe.

/// Whether `port` is ephemeral: the virtual machine of `node` assigns such ports to programs that request any
/// free port, so the next start may get a different one.
inline bool is_ephemeral_port(std::uint16_t port, NodeId node = 0) {
  const std::uint16_t first = host::net::Stack::free_port_of(node, 0);
  return port >= first && port < first + 1'024;
}

/// What a short run revealed about a program. `tcp` and `udp` are the ports on which node 0 listened.
struct InitialProbe {
  std::vector<std::uint16_t> tcp = {};
  std::vector<std::uint16_t> udp = {};
  bool only_localhost = false;  ///< Whether it has TCP ports, but no other machine can reach any of them.
  std::vector<std::uint16_t> http = {};  ///< The TCP ports that respond in HTTP.
  /// The localhost ports that it tried to reach, and on which nothing listened.
  std::vector<std::uint16_t> refused_local_ports = {};
  bool reads_input = false;
  bool talks = false;    ///< Whether the nodes sent data to each other.
  Duration watched = 0;  ///< The virtual time for which the nodes ran.
  std::string end = {};  ///< The first exit, such as "node 1 exited with status 2"; empty if no node exited.
  bool exits_before_input =
      false;  ///< Whether it exited before it received any input, and printed no stack trace.
  /// A likely cause of trouble: a feature that the virtual machines do not support, or a file that the nodes
  /// must share. May be empty.
  std::string causes = {};
  std::vector<std::string> log = {};  ///< The first log lines of node 0.

  /// The host names that it looked up, and that belong to no node.
  std::set<std::string> unknown_names = {};
  /// The real paths that the user has shared with the program (`nodes.shared`).
  std::vector<std::string> shared = {};

  std::string ports_in_words() const;
  bool any() const { return !tcp.empty() || !udp.empty(); }
};

/// Returns a server configuration that runs `command` as a container would. Each node has an address in
/// 10.0.0.0/24. Directories that the command names but that do not exist here become private to each node, if
/// this machine supports that.
scenario::ProgramConfig as_in_a_container(const std::string& command, std::vector<std::string> shared);

/// Runs one instance of the command on a virtual machine for a few seconds, and returns the ports that it
/// opened. The result has no ports if the program speaks Maelstrom's protocol, if it cannot run in virtual
/// time, or after an interruption.
InitialProbe initial_probe(const std::string& command, const std::vector<std::string>& shared,
                           const std::function<bool()>& is_interrupted);

/// Runs one instance of the command on a virtual machine, and returns the lines that it printed. Returns no
/// lines unless it exits with status 0 within a second.
std::vector<std::string> output_of(const std::string& command, const std::function<bool()>& is_interrupted);

/// Like `initial_probe`, but runs three nodes, and reports on node 0. It also tests which ports of that node
/// speak HTTP, and whether it reads standard input.
InitialProbe second_probe(const scenario::ProgramConfig& programs,
                          const std::function<bool()>& is_interrupted);

/// Returns the most common write request for a server that listens as `seen` describes.
scenario::RequestSpec usual_write(const InitialProbe& seen);

}  // namespace hearsay::drafting
