#pragma once

// What the programs of one machine did that may explain why they do not work.

#include <cstdint>
#include <set>
#include <string>
#include <utility>

namespace hearsay::host::net {

/// Each set has a limit, by default kMax entries.
struct Remarks {
  static constexpr std::size_t kMax = 64;
  static constexpr std::size_t kMaxPaths = 4'096;

  std::set<std::string> unsupported = {};  ///< what programs used, and the host does not have: "raw sockets"
  std::set<std::uint16_t> refused_ports =
      {};                               ///< ports of localhost that they tried, and where nobody listened
  std::set<std::uint16_t> called = {};  ///< all ports of localhost that they tried
  std::set<std::string> foreign = {};   ///< addresses of IPv4 that they tried to bind, but do not have
  std::set<std::string> read = {};      ///< paths outside of the system's folders that they opened to read
  std::set<std::string> probed_paths = {};  ///< paths in the layer whose status they asked for

  template <typename T>
  static void add(std::set<T>& to, T what, std::size_t max = kMax) {
    if (to.size() < max) to.insert(std::move(what));
  }
};

}  // namespace hearsay::host::net
