// A secret that a compose file takes from outside is saved as a reference: "<secret:NAME>". The table
// `secrets` in [nodes] says where each one comes from.
#pragma once

#include <string>
#include <vector>

#include "base/errors.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// This source stands for the environment of Hearsay. Each other one is a file with lines of the form
/// NAME=value.
inline constexpr const char* kFromEnvironment = "environment";

/// A variable whose value does not stand in the compose file.
struct OuterVariable {
  std::string name;
  std::string value;
  std::vector<std::string> sources;  ///< The first one that has the variable counts.

  friend auto operator<=>(const OuterVariable&, const OuterVariable&) = default;
};

/// Lists in `secrets` those variables that look like secrets, by their names or by their use in the tree.
void declare_secrets(Table& tree, const std::vector<OuterVariable>& variables);

/// Gives each text that has a listed secret its concealed form. Throws InputError.
void conceal_secrets(Table& tree);

/// Saves `text` as a reference if it is a match of `pattern` in the file. Returns whether it is.
bool refer_to_file(Table& secrets, const std::string& name, const std::string& file,
                   const std::string& pattern, Text& text);

/// Puts each secret in the place of its references. Returns a problem for each one that no source has; its
/// references stay. Throws InputError if the table `secrets` is wrong.
std::vector<Problem> reveal_secrets(Table& tree);

/// Returns the values of the listed secrets that some source has. Throws InputError.
std::vector<std::string> referenced_secrets(const Table& tree);

}  // namespace hearsay::scenario
