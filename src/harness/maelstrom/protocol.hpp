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

/// Returns a message as one line of JSON, without a newline.
std::string line_of(std::string_view from, std::string_view to, const Json& body, std::uint64_t id = 0);

/// Returns a node's output line with the field "id" set, which is how its receiver gets it. `line` must be a
/// valid message.
std::string with_id(std::string_view line, std::uint64_t id);

/// Returns the "type" of a message body, or an empty string if it has none. `body` may be any JSON.
std::string type_of(const Json& body);

/// Parses a line that a program wrote. Returns null if it is not JSON, or is nested too deeply.
Json parse(std::string_view line);

/// A parsed output line of a node, with its destination.
struct Envelope {
  enum class To { nobody, client, node, service } to = To::nobody;
  NodeId node = 0;        ///< The receiver, if `to` is `To::node`.
  std::string name = {};  ///< The receiver's name, from "dest".
  std::string type = {};  ///< The body's "type", truncated if long; empty if it has none.
  Json body = {};
  /// Set if the line violates the protocol. The text continues a sentence that begins with "node 3".
  std::optional<metrics::Finding> protocol_error = {};
};

/// Parses a line that `sender` wrote, in a cluster of `nodes` nodes. `line` may be any text.
Envelope open_envelope(std::string_view line, NodeId sender, NodeId nodes);

/// Returns the body of the "init" request, which gives a program its node id and the list of all nodes.
Json init(NodeId node, NodeId nodes);

/// Returns the body of the "topology" request, which lists each node's neighbours. `shape` is "line", "grid",
/// "tree2" to "tree4", or "total".
Json topology(std::string_view shape, NodeId nodes);

}  // namespace hearsay::harness
