#pragma once

// The texts of a description that look like secrets. Saved files are for strangers, so they mask them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// A shorter text is never taken for a secret.
inline constexpr std::size_t kMinSecret = 4;

/// Returns the values of headers, variables, values, options and settings whose names suggest a secret, and
/// the passwords in URLs and after --user. It also looks at the variables that nodes inherit. Longer ones
/// come first.
std::vector<std::string> secrets_of(const Scenario& scenario);

/// Returns those that a command has.
std::vector<std::string> secrets_in(std::string_view command);

/// Returns those that a variable has, by its name or in its value.
std::vector<std::string> secrets_in_variable(std::string_view name, std::string_view value);

/// Whether the name alone can make the value of a variable a secret.
bool may_name_a_secret(std::string_view name);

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

/// Returns the text with "***" in the place of each secret. For many texts, keep a SecretMask.
std::string without_secrets(std::string text, const std::vector<std::string>& secrets);

}  // namespace hearsay::scenario
