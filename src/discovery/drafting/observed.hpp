#pragma once

// The observations from a short run of three nodes, from which requests are inferred. One node, the *victim*,
// is killed and restarted twice. Then a client tries common ways to write.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "scenario/server.hpp"

namespace hearsay::drafting {

inline constexpr NodeId kNodes = 3;
inline constexpr NodeId kVictim = 2;

enum class ObservationPhase : std::uint8_t {
  before,   ///< All nodes are up.
  down,     ///< The victim has been killed.
  after,    ///< The victim has been restarted.
  again,    ///< The victim has been killed again, and restarted after one second.
  written,  ///< Clients have tried to write.
};

/// One log line of a node, or one complete response.
struct NodeOutput {
  NodeId node;
  ObservationPhase when;
  std::string text;
};

/// An HTTP request that the nodes accept, with the response of each running node at the end of each phase.
struct PolledRequest {
  scenario::RequestSpec request;
  std::vector<NodeOutput> answers = {};
};

/// A write request that nodes 0 and 1 both acknowledged. `versions[i]` is the version written to node `i`.
struct AcknowledgedWrite {
  scenario::RequestSpec request;
  std::array<std::string, 2> versions;
};

struct ServerObservations {
  std::vector<NodeOutput> lines = {};
  std::vector<PolledRequest> polled = {};
  std::vector<AcknowledgedWrite> writes = {};
};

/// Maps the words in logs and responses to the nodes that they name.
struct NodeNaming {
  std::function<std::optional<NodeId>(std::string_view)> node_of;
  /// The names that the victim had only before its last start.
  std::set<std::string, std::less<>> earlier = {};
};

}  // namespace hearsay::drafting
