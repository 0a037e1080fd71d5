#pragma once

// Classifies scenario keys by what they affect. The role of a key determines whether two runs that differ in
// it are comparable, and whether a comparison may vary it.

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

namespace hearsay::scenario {

enum class KeyRole : std::uint8_t {
  neutral,      ///< The key names runs, counts them, or says where their files go.
  expectation,  ///< The key says what must hold, or which failures are known.

  // Keys for the conditions under which the program runs.
  /// The key changes what results mean, as the node count does. `check` rejects a baseline that differs in
  /// it.
  scale,
  network,  ///< The key says how the nodes are linked or grouped.
  load,     ///< The key says how much clients do, and for how long.
  fault,

  // Keys that describe the program itself.
  /// The key says what clients write and read, and what the responses guarantee. So it determines which
  /// metrics exist.
  semantics,
  operation,  ///< The key says how Hearsay sets up, inspects and stops a node.
  /// The key affects how a node starts, but is not part of its command. Examples are `image`, `files` and
  /// `hostname`.
  start,
  setting,  ///< The key is part of a node's command, or a parameter of a built-in protocol.
};

/// Returns the role of a key in the format of `keys_of`, such as "nodes.write.http". An unknown key is
/// neutral.
KeyRole role_of(std::string_view key);

/// Whether a key belongs to the program, and not to the conditions under which it runs.
bool is_of_program(std::string_view key);

/// Returns the entries of `keys` that have one of `roles`, and whose value differs from the default.
std::map<std::string, std::string> keys_with(std::initializer_list<KeyRole> roles,
                                             std::map<std::string, std::string> keys);

}  // namespace hearsay::scenario
