#pragma once

// The protocol of Maelstrom, as described in its doc/protocol.md and doc/workloads.md: JSON lines on standard
// input and output. Nodes are called n0, n1, …; clients c0, c1, …

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::harness {

using Json = nlohmann::json;

std::string name_of(NodeId node);

/// The line of a message.
std::string line_of(std::string_view from, std::string_view to, const Json& body, std::uint64_t id = 0);

/// A line that a node wrote, as its receiver gets it: with an "id". The line must be a message.
std::string with_id(std::string_view line, std::uint64_t id);

/// The "type" of a body. Empty if it has none; any JSON is allowed.
std::string type_of(const Json& body);

/// Parses a line that a program wrote. Returns null if it is not JSON, or nested too deep.
Json parse(std::string_view line);

/// A line that a node wrote, and where it goes.
struct Envelope {
  enum class To { nobody, client, node, service } to = To::nobody;
  NodeId node = 0;        ///< the receiver, if that is a node
  std::string name = {};  ///< of the receiver
  std::string type = {};  ///< shortened, if it is long; empty: the body has none
  Json body = {};
  std::optional<metrics::Finding> protocol_error = {};  ///< its text follows the words "node 3"
};

/// Reads a line that `sender` wrote, in a cluster of so many nodes. Any text is allowed.
Envelope open_envelope(std::string_view line, NodeId sender, NodeId nodes);

/// The body of "init", which makes a program a node.
Json init(NodeId node, NodeId nodes);

/// The neighbours of each node. `shape` is "line", "grid", "tree2" to "tree4", or "total".
Json topology(std::string_view shape, NodeId nodes);

}  // namespace hearsay::harness
