#pragma once

// The identifiers of nodes, versions and rounds. They are plain integers, because a simulation keeps them in
// large arrays on its hot path.

#include <cstdint>
#include <limits>

namespace hearsay {

/// The index of a node, from 0 to N-1.
using NodeId = std::uint32_t;

/// The id of the initiator, the client that publishes versions. It is not a node, but it needs an id as a
/// sender of messages.
inline constexpr NodeId kInitiator = std::numeric_limits<NodeId>::max();

/// The maximum size of a cluster. The batch simulator (sim/batch) packs a node id into 28 bits.
inline constexpr NodeId kMaxNodes = NodeId{1} << 28;

/// A version number as users see it, from 1 to 2^63-1.
using Version = std::int64_t;
inline constexpr Version kMaxVersion = std::numeric_limits<Version>::max();

/// Returns the number of decimal digits in `number`. This is the body size of a message that carries only
/// that version.
constexpr std::uint32_t digits_of(Version number) {
  std::uint32_t digits = 1;
  for (; number >= 10; number /= 10) ++digits;
  return digits;
}

/// The index of a version in the arrays of one run. Versions are indexed from 0, in the order in which they
/// enter the run.
using VersionIndex = std::uint32_t;

/// Identifies the content of a message: the index of a single version, or the handle of a payload that is
/// stored elsewhere.
using ContentId = std::uint32_t;

/// The maximum number of versions in one run, so that an index fits in 20 bits.
inline constexpr VersionIndex kMaxVersions = 1'000'000;

/// The number of a gossip round for one version. The initiator's attempts count from 0, and the rounds of a
/// node from 1.
using Round = std::uint32_t;

/// The number of times that a node was wiped, that is, restarted without its data. It is one of the inputs of
/// the random draws for the node's messages, so a wiped node does not repeat its earlier draws.
using Incarnation = std::uint32_t;

}  // namespace hearsay
