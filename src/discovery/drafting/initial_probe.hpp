#pragma once

// Finds out whether an unknown program is a server, and of which kind, without opening a real port.

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "host/net/stack.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::drafting {

inline constexpr std::uint16_t kInitialProbePort = 8000;  ///< what {port} stands for

/// A machine gives these ports to programs that ask for any, so the next start may get others.
inline bool is_chosen_by_chance(std::uint16_t port, NodeId node = 0) {
  const std::uint16_t first = host::net::Stack::free_port_of(node, 0);
  return port >= first && port < first + 1'024;
}

struct InitialProbe {
  std::vector<std::uint16_t> tcp = {};
  std::vector<std::uint16_t> udp = {};
  bool only_localhost = false;           ///< it has ports of TCP, but no other machine can reach any of them
  std::vector<std::uint16_t> http = {};  ///< those of TCP that answer in HTTP
  std::vector<std::uint16_t> sought = {};  ///< ports of localhost that it tried, and where nobody listened
  bool reads_input = false;
  bool talks = false;         ///< with other nodes
  Duration watched = 0;       ///< how long the nodes ran
  std::string end = {};       ///< "node 1 exited with status 2"; empty: all still run
  bool ends_unasked = false;  ///< it ended before it had any input, and printed no stack trace
  std::string causes = {};    ///< what the machines lack, or a file that nodes must share; may be empty
  std::vector<std::string> log = {};  ///< its first lines

  std::set<std::string> unknown_names = {};
  std::vector<std::string> shared = {};  ///< The user has shared these paths with it.

  std::string ports_in_words() const;
  bool any() const { return !tcp.empty() || !udp.empty(); }
};

/// A server with this command, as in a container. It has an address in 10.0.0.0/24. The folders in the
/// command that this machine lacks are private, if the machine allows that.
scenario::ProgramConfig as_in_a_container(const std::string& command, std::vector<std::string> shared);

/// Runs the command alone on a virtual machine for some seconds, and returns the ports that it opened. There
/// are none if it speaks Maelstrom's protocol, or cannot have virtual time, or if interrupted.
InitialProbe initial_probe(const std::string& command, const std::vector<std::string>& shared,
                           const std::function<bool()>& is_interrupted);

/// Runs the command alone on a virtual machine, and returns what it printed. Nothing unless it succeeds at
/// once.
std::vector<std::string> output_of(const std::string& command, const std::function<bool()>& is_interrupted);

/// The same as `initial_probe` for the first of three nodes of a server, which all run. It also asks that
/// node a little.
InitialProbe second_probe(const scenario::ProgramConfig& programs,
                          const std::function<bool()>& is_interrupted);

/// Returns the write that servers which listen like this most often take.
scenario::RequestSpec usual_write(const InitialProbe& seen);

}  // namespace hearsay::drafting
