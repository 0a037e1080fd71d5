#pragma once

// Finds out whether an unknown program is a server, without opening a real port.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace hearsay::programs {

inline constexpr std::uint16_t kPortOfFirstLook = 8000;  ///< what {port} stands for

struct Listening {
  std::vector<std::uint16_t> tcp = {};
  std::vector<std::uint16_t> udp = {};
  bool only_localhost = false;  ///< it has ports of TCP, but no other machine can reach any of them

  bool any() const { return !tcp.empty() || !udp.empty(); }
};

/// Runs the command alone on a virtual machine for some seconds, and returns the ports that it opened. There
/// are none if it speaks Maelstrom's protocol, ends, or cannot have virtual time, or if interrupted.
Listening first_look(const std::string& command, const std::function<bool()>& is_interrupted);

}  // namespace hearsay::programs
