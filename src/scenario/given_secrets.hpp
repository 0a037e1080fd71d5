// Keeps secrets from the command line out of saved files.
//
// A *given* secret comes from --set. It is saved as a reference, "<secret:NAME>", which the table `secrets`
// in [nodes] does not list. This process remembers the value, so it can read back what it has written. A
// later process gets the value from --set or from the environment. To *conceal* a secret is to replace it
// with its reference.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/setting.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The values of secrets, by name.
using NamedSecrets = std::map<std::string, std::string>;

/// Returns the value of the secret `name` from an earlier --set, or else from the environment.
std::optional<std::string> unlisted_secret(const std::string& name);

/// Replaces the secrets that --set has put into `tree` with references, and remembers their values.
void take_given_secrets(Table& tree);

/// Conceals the given secrets in each `command` of a tree that was generated from a `Scenario`.
void conceal_commands(Table& tree);

/// Returns the setting "KEY=VALUE" with its secrets concealed.
std::string concealed_setting(const std::string& setting);

/// Like `concealed_setting`, for one value of --vary. A reference is named after a checksum of its secret, so
/// that different secrets stay distinguishable across processes.
std::string concealed_variation(const std::string& setting);
Settings concealed_row(Settings row);

/// Conceals the secrets in each --set, --vary and --reference of a Hearsay command line.
std::string concealed_options(std::string_view command);

/// Returns the scenario `toml` with those secrets concealed that appear in the command-line `options`.
std::string concealed_scenario(const std::string& toml, std::string_view options);

/// Returns notes that tell the user how to supply the secrets which saved files omit. Each secret is
/// mentioned only once per process.
std::string new_notes_on_given_secrets();

/// Returns the names of the secrets to which a saved text refers.
std::set<std::string> references_in(std::string_view text);

/// Whether both texts are equal, except that one may have references where the other has secrets.
bool differ_only_in_secrets(const std::string& one, const std::string& other);

}  // namespace hearsay::scenario
