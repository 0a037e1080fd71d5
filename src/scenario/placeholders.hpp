#pragma once

// Expands placeholders such as {address} in the strings of [nodes]. Braces around any other word are left
// unchanged.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// Returns the default name of a node's machine, such as "n0".
std::string name_of_node(NodeId node);

/// Returns the port on which a node listens.
std::uint16_t port_of_node(const Server& server, NodeId node);

/// {target} is the node that `remove` or an action is about, as opposed to the node that receives the
/// request. An entry of [nodes.values] with this name takes precedence.
inline constexpr std::string_view kTarget = "target";

/// If the server is a key-value map, {key} is the key that `write`, `delete` or `read` accesses. An entry of
/// [nodes.values] with this name takes precedence.
inline constexpr std::string_view kKey = "key";

/// {founder:TEXT} expands to TEXT only at the first start of the bootstrap node, which creates the cluster.
/// {joiner:TEXT} expands to TEXT at every other start of any node. Otherwise both are empty.
inline constexpr std::string_view kFounder = "founder";
inline constexpr std::string_view kJoiner = "joiner";

/// {identity} is the name that a server has generated for itself. It is a placeholder only if the description
/// has the request `identity`, which queries that name.
inline constexpr std::string_view kIdentity = "identity";

/// The context from which placeholders get their values.
struct PlaceholderValues {
  const Values& values;
  const Server* server = nullptr;  ///< If null, only the entries of `values` are filled in.
  NodeId nodes = 0;
  NodeId node = 0;
  std::function<std::string(NodeId)> dir = {};
  Version version = 0;
  std::function<std::string(NodeId)> address = {};  ///< Returns the address at which a node listens.
  /// Whether a node has joined. {count} and {peer} skip the others.
  std::function<bool(NodeId)> has_joined = [](NodeId) { return true; };
  NodeId first = 0;
  std::optional<NodeId> target = {};
  std::uint32_t key = 0;  ///< The value of {key}, or 0 if there is none.
  /// The configuration of the other nodes. If null, they are all configured like this one.
  const ProgramConfig* programs = nullptr;
  bool is_founder = false;
  /// Returns the identity of a node, or an empty string if it is not known yet.
  std::function<std::string(NodeId)> identity = {};
};

/// Returns `text` with its placeholders filled in. Besides simple ones such as {address}, there are:
///  - {peer}: the word that contains it is repeated for each other node.
///  - {peers:TEXT} and {nodes:TEXT}: a list of TEXT for each other node, or for each node. The separator is a
///    comma, or is given as in {peers(SEPARATOR):TEXT}.
///  - {target:TEXT} and {first:TEXT}: TEXT, filled in for that node.
///
/// In {peer}:{port}, the port is that of the peer, and likewise for {first} and {target}. When TEXT is filled
/// in for another node, it uses the [nodes.values] of that node. In a list, however, {dir} stays the
/// directory of `with.node`. Lists and {count} omit the nodes that have `member = false`. A list that uses
/// {identity} omits the nodes whose identity is not known yet.
std::string filled(std::string_view text, const PlaceholderValues& with);

/// Like `filled`, for the value in NAME=value.
inline std::string filled_variable(std::string_view variable, const PlaceholderValues& with) {
  const std::size_t value = variable.find('=') + 1;
  return std::string(variable.substr(0, value)) + filled(variable.substr(value), with);
}

/// Like `filled`, for a shell command. Each value is quoted so that the shell reads it literally, inside or
/// outside of quotes. ${name} is left for the shell.
std::string filled_command(std::string_view command, const PlaceholderValues& with);

/// Like `filled`, for the contents of a file. The file may be a script, so ${name} is left unchanged.
std::string filled_file(std::string_view text, const PlaceholderValues& with);

/// Returns a node whose identity `text` needs, outside of a list, but which is not known yet. Returns nothing
/// if there is no such node.
std::optional<NodeId> unknown_identity_in(std::string_view text, const PlaceholderValues& with,
                                          bool is_command);

/// Returns the names of the built-in placeholders that every server has.
const std::vector<std::string_view>& placeholders_of_servers();

/// Returns the name of everything in `text` that looks like a placeholder: "port" for {port}, "peers" for
/// {peers:…}.
std::vector<std::string_view> words_in_braces(std::string_view text, bool is_command);

/// A likely error: a list followed by a port, such as {peers}:7946, where only the last node gets the port.
struct PortAfterList {
  std::string written;
  std::string meant;  ///< The corrected form, which gives each node the port.
};
std::optional<PortAfterList> port_after_list(std::string_view text, bool is_command);

/// Whether `request` or its effect uses {target}, and so needs a second node.
bool has_target(const RequestSpec& request, const Values& values);

/// Returns the placeholder in `names` of which `word` is probably a misspelling. Returns an empty string if
/// `word` seems to be ordinary text.
std::string_view intended_placeholder(std::string_view word, const std::vector<std::string_view>& names);

/// Returns the value of {here}: `programs.checkout` if it is set, and otherwise Hearsay's working directory.
std::string value_of_here(const ProgramConfig& programs);

}  // namespace hearsay::scenario
