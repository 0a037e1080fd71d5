#pragma once

// Decides which values are secrets. base/secret_mask.hpp masks them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns all values that must be masked: those of the variables in `pass_env`, the secrets to which the
/// scenario refers as "<secret:NAME>", the passwords in URLs and after --user, and the values of variables,
/// headers, options and settings whose names suggest a secret.
std::vector<std::string> secrets_of(const Scenario& scenario);

/// Registers the result of `secrets_of`, so that all later output of this process masks those values.
void register_secrets_of(const Scenario& scenario);

/// Returns the secrets that appear literally in `command`.
std::vector<std::string> secrets_in(std::string_view command);

/// Returns the credentials, such as passwords and tokens, in the variable `name` with `value`. Two scenarios
/// that differ only in a credential count as having the same settings. So this finds fewer values than
/// `secrets_of` does: some masked values, such as a mode in `pass_env`, may change what the program does.
std::vector<std::string> secrets_in_variable(std::string_view name, std::string_view value);

/// Whether a variable's name alone suggests that its value is a secret.
bool may_name_a_secret(std::string_view name);

/// Whether a variable of `pass_env` is a secret. All are, except those that every node inherits, paths of
/// files, and switches and small numbers whose name suggests no secret.
bool is_passed_secret(const std::string& name, const std::string& value);

/// Returns the contents of a regular text file of at most 1 MiB. Returns an empty string for any other path.
std::string text_of_secret_file(const std::string& path);

/// Whether `masked` equals `text`, except that "***" may stand for any word. This lets a signature that was
/// copied from a masked report still match its bug.
bool is_masked_form(std::string_view masked, std::string_view text);

/// One word of a shell command that Hearsay has printed, with its offsets in the command.
struct PrintedWord {
  std::string text;  ///< The word with its quotes removed.
  std::size_t begin;
  std::size_t end;
};
std::vector<PrintedWord> printed_words(std::string_view command);

}  // namespace hearsay::scenario
