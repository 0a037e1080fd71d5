#pragma once

// The parameters of the faults that a server's machine carries out by itself, call by call. The machine also
// counts their hits, since the fault layer does not see those calls.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/random.hpp"
#include "base/random_duration.hpp"

namespace hearsay {

/// How many operations a fault could have affected, and how many it did.
struct HitCount {
  std::uint64_t eligible = 0;
  std::uint64_t hit = 0;
};

using HitsByFault = std::map<std::string, HitCount>;  ///< Keyed by the name of the fault.

/// The effect of the fault `disk` on the writes and syncs of one node.
struct DiskFault {
  enum class Error : std::uint8_t { none, full, io };
  enum class Calls : std::uint8_t { all, writes, syncs };

  std::string name;
  RandomKey key;
  Error error = Error::none;
  std::optional<RandomDuration> delay = {};
  double probability = 1;
  Calls calls = Calls::all;
  std::string path = {};  ///< A glob for the end of the affected paths. Empty means all.
};

/// A client of the fault `stray-connection`, which connects to a server and sends nothing.
struct StrayClient {
  enum class Ending : std::uint8_t { close, reset, silent };

  std::string name;
  Ending ending = Ending::close;
  std::uint16_t port = 0;  ///< 0 means each TCP port on which the server listens.
  Duration interval = kSecond;
};

}  // namespace hearsay
