#pragma once

// Observations about the programs of one machine, which help Hearsay explain why they do not work.

#include <cstdint>
#include <set>
#include <string>
#include <utility>

namespace hearsay::host::net {

/// Each set is bounded: by `kMaxPaths` for paths, and otherwise by `kMax`.
struct Remarks {
  static constexpr std::size_t kMax = 64;
  static constexpr std::size_t kMaxPaths = 4'096;

  /// The features that programs used but the host does not support, such as "raw sockets".
  std::set<std::string> unsupported = {};
  /// The localhost ports that programs tried to reach, and on which nothing listened.
  std::set<std::uint16_t> refused_ports = {};
  std::set<std::uint16_t> called = {};  ///< All localhost ports that programs tried to reach.
  /// The IPv4 addresses that programs tried to bind, but the machine does not have.
  std::set<std::string> foreign = {};
  /// The paths outside the system directories that programs opened for reading.
  std::set<std::string> read = {};
  /// The paths in the node's overlay on which programs called `stat`.
  std::set<std::string> probed_paths = {};

  template <typename T>
  static void add(std::set<T>& to, T what, std::size_t max = kMax) {
    if (to.size() < max) to.insert(std::move(what));
  }
};

}  // namespace hearsay::host::net
