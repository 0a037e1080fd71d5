#pragma once

// Placeholders in the texts of [nodes], such as {address}. Braces around anything else stay as they are.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// The name of a node's machine: "n0".
std::string name_of_node(NodeId node);

/// The port at which a node listens.
std::uint16_t port_of_node(const Server& server, NodeId node);

/// Only `remove` and actions have this placeholder. A value of this name wins.
inline constexpr std::string_view kTarget = "target";

/// Only `write` and `delete` have this one. A value of this name wins.
inline constexpr std::string_view kKey = "key";

/// {founder:TEXT} gives TEXT only at the first start of the first node, and {joiner:TEXT} at all other
/// starts.
inline constexpr std::string_view kFounder = "founder";
inline constexpr std::string_view kJoiner = "joiner";

/// This is a placeholder only if the description has the request of this name.
inline constexpr std::string_view kIdentity = "identity";

/// What placeholders stand for.
struct PlaceholderValues {
  const Values& values;
  const Server* server = nullptr;  ///< null: only values are filled in
  NodeId nodes = 0;
  NodeId node = 0;
  std::function<std::string(NodeId)> dir = {};
  Version version = 0;
  std::function<std::string(NodeId)> address = {};                       ///< at which a server listens
  std::function<bool(NodeId)> has_joined = [](NodeId) { return true; };  ///< for {count} and {peer}
  NodeId first = 0;
  std::optional<NodeId> target = {};
  std::uint32_t key = 0;                    ///< 0: there is none
  const ProgramConfig* programs = nullptr;  ///< tells of the other nodes; null: all are like this one
  bool is_founder = false;
  std::function<std::string(NodeId)> identity = {};  ///< It gives an empty text for one that is not known.
};

/// Fills in the placeholders. A word with {peer} is repeated for each other node. {peers:TEXT} and
/// {nodes:TEXT} give TEXT for each other node and for each node, joined by commas, or as
/// {peers(SEPARATOR):TEXT} says. {target:TEXT} and {first:TEXT} give it for that node. The {port} of
/// {peer}:{port} is that of the peer; the same holds for {first} and {target}. Lists and counts have only
/// members. In a list, {dir} stays the node's own folder. In the text for another node, values are those of
/// that node. A list leaves out a node whose identity it needs, while that is not known.
std::string filled(std::string_view text, const PlaceholderValues& with);

/// The same for the value in NAME=value.
inline std::string filled_variable(std::string_view variable, const PlaceholderValues& with) {
  const std::size_t value = variable.find('=') + 1;
  return std::string(variable.substr(0, value)) + filled(variable.substr(value), with);
}

/// The same for a shell, which takes each value for text, inside and outside of quotes. ${name} stays.
std::string filled_command(std::string_view command, const PlaceholderValues& with);

/// The same for the text of a file, which may be a script: ${name} stays.
std::string filled_file(std::string_view text, const PlaceholderValues& with);

/// Returns a node whose identity the text needs outside of a list, and which is not known.
std::optional<NodeId> unknown_identity_in(std::string_view text, const PlaceholderValues& with,
                                          bool is_command);

/// The names that only servers have, without those of values.
const std::vector<std::string_view>& placeholders_of_servers();

/// The words that stand in braces in a text, as a placeholder would: "port" of {port}, "peers" of {peers:…}.
std::vector<std::string_view> words_in_braces(std::string_view text, bool is_command);

/// A list that a port follows, such as {peers}:7946. Only the last node of the list gets that port.
struct PortAfterList {
  std::string written;
  std::string meant;  ///< This form gives each node the port.
};
std::optional<PortAfterList> port_after_list(std::string_view text, bool is_command);

/// Whether a request names a second node.
bool has_target(const RequestSpec& request, const Values& values);

/// The placeholder among `names` that a word in braces probably meant; empty: it is just text.
std::string_view placeholder_meant(std::string_view word, const std::vector<std::string_view>& names);

/// Returns what {here} stands for.
std::string value_of_here(const ProgramConfig& programs);

}  // namespace hearsay::scenario
