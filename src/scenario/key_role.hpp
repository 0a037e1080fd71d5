#pragma once

// What each key of a scenario decides. That says which runs can be compared, and what a comparison may vary.

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

namespace hearsay::scenario {

enum class KeyRole : std::uint8_t {
  neutral,      ///< The key names runs, counts them, or says where their files go.
  expectation,  ///< The key says what must hold, or which failures are known.

  // The conditions of a run.
  scale,    ///< Results of another scale have another meaning, so `check` refuses them.
  network,  ///< The key says how the nodes are linked, or which of them belong together.
  load,     ///< The key says how much clients do, and for how long.
  fault,

  // The program.
  semantics,  ///< The key says what clients write and read, and what the answers promise. So it decides the
              ///< metrics.
  operation,  ///< The key says how Hearsay sets up, inspects and ends a node.
  start,      ///< The key decides how a node starts, and no command can do the same.
  setting,    ///< The key is a part of a node's command, or a parameter of a built-in protocol.
};

/// Returns the role of a key as `keys_of` spells it, such as "nodes.write.http". An unknown key is neutral.
KeyRole role_of(std::string_view key);

/// Whether a key belongs to the program, and not to the conditions under which it runs.
bool is_of_program(std::string_view key);

/// Returns those keys that have one of the roles, and do not only spell out their default.
std::map<std::string, std::string> keys_with(std::initializer_list<KeyRole> roles,
                                             std::map<std::string, std::string> keys);

}  // namespace hearsay::scenario
