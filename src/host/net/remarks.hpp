#pragma once

// What the programs of one machine did that may explain why they do not work.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/file_status.hpp"

namespace hearsay::host::net {

/// Each set has a limit, by default kMax entries.
struct Remarks {
  static constexpr std::size_t kMax = 64;

  std::set<std::string> lacking = {};    ///< what programs used, and the host does not have: "raw sockets"
  std::set<std::string> written = {};    ///< paths outside of the node's folder that they opened to write
  std::set<std::string> bound = {};      ///< the same for Unix sockets
  std::set<std::uint16_t> unheard = {};  ///< ports of localhost that they tried, and where nobody listened
  std::set<std::uint16_t> called = {};   ///< all ports of localhost that they tried
  std::set<std::string> foreign = {};    ///< addresses of IPv4 that they tried to bind, but do not have
  std::set<std::string> read = {};       ///< paths outside of the system's folders that they opened to read
  std::set<std::string> reread = {};     ///< files of `spared` that their writer has read again

  /// Each path of `written` with each program that wrote it.
  std::set<std::pair<std::string, std::string>> writers = {};

  /// The paths of `written` that a wipe or a power failure has spared, until a program empties them.
  std::map<FileIdentity, std::string> spared = {};

  template <typename T>
  static void add(std::set<T>& to, T what, std::size_t max = kMax) {
    if (to.size() < max) to.insert(std::move(what));
  }
};

}  // namespace hearsay::host::net
