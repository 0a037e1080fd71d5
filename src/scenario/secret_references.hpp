// A secret that a compose file takes from outside is saved as a reference: "<secret:NAME>". The table
// `secrets` in [nodes] says where each one comes from. See given_secrets.hpp for those that it does not list.
#pragma once

#include <array>
#include <set>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// This source stands for the environment of Hearsay. Each other one is a file with lines of the form
/// NAME=value.
inline constexpr const char* kFromEnvironment = "environment";

inline constexpr std::array kSectionsWithSecrets = {"nodes", "fault"};

/// Whether the texts at and below this key reach a program.
bool is_for_program(std::string_view key);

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
std::vector<InputProblem> reveal_secrets(Table& tree);

/// Returns the names of the references that `secrets` does not list.
std::set<std::string> unlisted_references(const Table& tree);

/// Whether the tree leaves this name free for a secret from --set.
bool can_name_secret(const Table& tree, const std::string& name);

/// Returns the text with a reference in the place of each of these secrets.
std::string with_references(std::string_view text, const NamedSecrets& secrets);

/// Returns a tree that is written with the values of its unlisted references.
Table with_given_secrets(Table tree);

/// Returns the values of the referenced secrets that some source has. Throws InputError.
std::vector<std::string> referenced_secrets(const Table& tree);

}  // namespace hearsay::scenario
