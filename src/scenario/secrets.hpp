#pragma once

// The texts of a description that look like secrets. Reports and pages are for strangers, so they mask them.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns the values of headers, variables, values, options and settings whose names suggest a secret, and
/// the passwords in URLs and after --user. It also looks at the variables that nodes inherit. Longer ones
/// come first.
std::vector<std::string> secrets_of(const Scenario& scenario);

/// Returns those that a command has.
std::vector<std::string> secrets_in(std::string_view command);

/// Returns the text with "***" in the place of each secret.
std::string without_secrets(std::string text, const std::vector<std::string>& secrets);

}  // namespace hearsay::scenario
