#pragma once

// Decides which values are secrets. base/secret_mask.hpp masks them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns the values of `pass_env`, the declared secrets, the passwords in URLs and after --user, and the
/// values of variables, headers, options and settings whose names suggest a secret.
std::vector<std::string> secrets_of(const Scenario& scenario);

/// Makes all later output of this process mask those secrets.
void register_secrets_of(const Scenario& scenario);

/// Returns the secrets that a command spells out.
std::vector<std::string> secrets_in(std::string_view command);

/// Returns the credentials in a variable: the secrets whose change does not count as a changed setting. Other
/// masked values, such as a mode in `pass_env`, may change what a program does.
std::vector<std::string> secrets_in_variable(std::string_view name, std::string_view value);

/// Whether the name alone can make the value of a variable a secret.
bool may_name_a_secret(std::string_view name);

/// Whether a variable of `pass_env` is a secret. All are, except those that every node inherits, paths of
/// files, and switches and small numbers whose name suggests no secret.
bool is_passed_secret(const std::string& name, const std::string& value);

/// Returns the text of a regular file of at most 1 MiB, or else an empty text.
std::string text_of_secret_file(const std::string& path);

/// Whether `masked` is the text itself, or the text with "***" in the place of some words. So a signature
/// that is copied from a summary still names its bug.
bool is_masked_form(std::string_view masked, std::string_view text);

/// A word of a command that Hearsay has printed.
struct PrintedWord {
  std::string text;  ///< without its quotes
  std::size_t begin;
  std::size_t end;
};
std::vector<PrintedWord> printed_words(std::string_view command);

}  // namespace hearsay::scenario
