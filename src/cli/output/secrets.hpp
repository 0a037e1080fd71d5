// The secrets of all scenarios that this command has read. Each file and each text that it writes masks them.
#pragma once

#include <string>
#include <string_view>

#include "scenario/scenario.hpp"
#include "scenario/secret_mask.hpp"

namespace hearsay::cli {

/// Several threads may call this.
void note_secrets(const scenario::Scenario& scenario);

/// Says how to supply the secrets that a written file leaves out.
void print_given_secrets();

scenario::SecretMask noted_secrets();

/// The terminal of a CI job is its log, so it masks secrets, too. A command gets a reference, with which it
/// still gives the same run. A secret such as "pass" stays, since Hearsay's own words must not change.
std::string masked_for_terminal(std::string_view text);

}  // namespace hearsay::cli
