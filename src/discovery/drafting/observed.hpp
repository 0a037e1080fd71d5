#pragma once

// What three nodes show in a short run. One of them is killed twice, and then clients guess how to write.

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
  after,    ///< It has started again.
  again,    ///< It has been killed once more, and has started again after a second.
  written,  ///< Clients have tried to write.
};

/// A line of a log, or a whole answer.
struct NodeOutput {
  NodeId node;
  ObservationPhase when;
  std::string text;
};

/// A request of HTTP that the nodes answer. Each node that is up was asked at the end of each phase.
struct PolledRequest {
  scenario::RequestSpec request;
  std::vector<NodeOutput> answers = {};
};

/// A write that nodes 0 and 1 have acknowledged, each with its own version.
struct AcknowledgedWrite {
  scenario::RequestSpec request;
  std::array<std::string, 2> versions;
};

struct ServerObservations {
  std::vector<NodeOutput> lines = {};
  std::vector<PolledRequest> polled = {};
  std::vector<AcknowledgedWrite> writes = {};
};

/// How words name nodes.
struct NodeNaming {
  std::function<std::optional<NodeId>(std::string_view)> node_of;
  std::set<std::string, std::less<>> earlier = {};  ///< The victim had these names before its last start.
};

}  // namespace hearsay::drafting
