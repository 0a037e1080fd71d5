#pragma once

// Who and what a run is about: nodes, versions, rounds. Plain integers, since columns of them are the hot
// data of a simulation.

#include <cstdint>
#include <limits>

namespace hearsay {

/// A participant, 0..N-1.
using NodeId = std::uint32_t;

/// The sender of messages that publish a version. It is not a node, but "sender -1" in the identity of
/// messages.
inline constexpr NodeId kInitiator = std::numeric_limits<NodeId>::max();

/// The largest cluster: node ids fit 28 bits in packed arrivals and logs.
inline constexpr NodeId kMaxNodes = NodeId{1} << 28;

/// A version as users see it: 1..2^63-1.
using Version = std::int64_t;
inline constexpr Version kMaxVersion = std::numeric_limits<Version>::max();

/// How many digits a number has. A message that tells only the version with this number has this length.
constexpr std::uint32_t digits_of(Version number) {
  std::uint32_t digits = 1;
  for (; number >= 10; number /= 10) ++digits;
  return digits;
}

/// The index of a version in the flat arrays of one run: 0, 1, … in the order in which versions enter.
using VersionIndex = std::uint32_t;

/// Stands for what a message says: the slot of a single version, or the number of a text that is kept
/// elsewhere.
using ContentId = std::uint32_t;

/// The most versions of one run; slots fit 20 bits.
inline constexpr VersionIndex kMaxVersions = 1'000'000;

/// The number of a round about a version. The initiator's tries count from 0, and the rounds of a node from
/// 1.
using Round = std::uint32_t;

/// How often a node was wiped; part of the identity of what it sends.
using Incarnation = std::uint32_t;

}  // namespace hearsay
