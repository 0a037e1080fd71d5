// Keeps secrets out of saved scenarios. A secret that a Compose file takes from the environment or from an
// env file is saved as a reference, "<secret:NAME>". The table `secrets` in [nodes] lists the sources of each
// one. For references that the table does not list, see given_secrets.hpp.
#pragma once

#include <array>
#include <set>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// The source name for Hearsay's environment. Any other source is the path of a file with NAME=value lines.
inline constexpr const char* kFromEnvironment = "environment";

inline constexpr std::array kSectionsWithSecrets = {"nodes", "fault"};

/// Whether the strings at and below `key` are passed to the program under test.
bool is_for_program(std::string_view key);

/// A variable whose value comes from outside the Compose file.
struct ExternalVariable {
  std::string name;
  std::string value;
  std::vector<std::string> sources;  ///< Where to look it up. The first source that has it is used.

  friend auto operator<=>(const ExternalVariable&, const ExternalVariable&) = default;
};

/// Adds to the table `secrets` those `variables` that look like secrets, by their names or by their use in
/// `tree`.
void declare_secrets(Table& tree, const std::vector<ExternalVariable>& variables);

/// For each string in [nodes] that contains a secret from the table `secrets`, sets `Text::concealed` to a
/// copy with references in place of the secrets. That copy is what gets saved. Throws `InputError`.
void conceal_secrets(Table& tree);

/// Keeps a secret that was found in `file` out of saved scenarios. If `text` equals a match of `pattern` in
/// `file`, this adds an entry `name` to the table `secrets`, which says where to find that match. `text` is
/// then saved as "<secret:NAME>". Returns whether there was such a match.
bool refer_to_file(Table& secrets, const std::string& name, const std::string& file,
                   const std::string& pattern, Text& text);

/// Replaces each reference in `tree` with its secret. Returns a problem for each secret that no source has,
/// and leaves its references in place. Throws `InputError` if the table `secrets` is invalid.
std::vector<InputProblem> reveal_secrets(Table& tree);

/// Returns the names of the references that `secrets` does not list.
std::set<std::string> unlisted_references(const Table& tree);

/// Whether `name` is free for a secret from --set, because the table `secrets` does not list it.
bool can_name_secret(const Table& tree, const std::string& name);

/// Returns `text` with each of `secrets` replaced by its reference.
std::string with_references(std::string_view text, const NamedSecrets& secrets);

/// Returns a copy of `tree` that is serialized with the secrets from --set in plain text, instead of their
/// references.
Table with_given_secrets(Table tree);

/// Returns the values of all referenced secrets that can be resolved. Throws `InputError`.
std::vector<std::string> referenced_secrets(const Table& tree);

}  // namespace hearsay::scenario
