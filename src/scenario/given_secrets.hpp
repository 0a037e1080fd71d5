// A secret from --set is saved as a reference that the table `secrets` does not list. This process remembers
// its value, so it can read what it has written. A later one takes it from --set, or from the environment.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/setting.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The values of secrets, by their names.
using NamedSecrets = std::map<std::string, std::string>;

/// Returns the value from a setting, or else from the environment.
std::optional<std::string> unlisted_secret(const std::string& name);

/// Puts references in the place of the secrets that settings have put into the tree, and remembers them.
void take_given_secrets(Table& tree);

/// Puts references to the given secrets into the commands of a tree that was built from a scenario.
void conceal_commands(Table& tree);

/// Returns "KEY=VALUE" with references in the place of its secrets.
std::string concealed_setting(const std::string& setting);

/// Does the same for one value of --vary. Different secrets get different references, in any process.
std::string concealed_variation(const std::string& setting);
Settings concealed_row(Settings row);

/// Conceals each --set, --vary and --reference in a command of Hearsay.
std::string concealed_options(std::string_view command);

/// Returns a scenario with references in the place of the secrets that these options spell out.
std::string concealed_scenario(const std::string& toml, std::string_view options);

/// Returns how to supply the secrets that a written file leaves out. It names each secret only once.
std::string new_notes_on_given_secrets();

/// Returns the names of the secrets to which a saved text refers.
std::set<std::string> references_in(std::string_view text);

/// Whether both texts are equal, except that one has references where the other has secrets.
bool differ_only_in_secrets(const std::string& one, const std::string& other);

}  // namespace hearsay::scenario
