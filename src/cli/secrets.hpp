// The secrets of all scenarios that this command has read. Each file and each text that it writes masks them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"
#include "scenario/secret_mask.hpp"

namespace hearsay::cli {

/// Several threads may call this.
void note_secrets(const scenario::Scenario& scenario);

/// Returns how to supply the secrets that a written file leaves out. It names each secret only once.
std::string new_notes_on_given_secrets();

scenario::SecretMask noted_secrets();

/// The terminal does not mask text that these words contain. So each printed command works as it stands.
void note_command_line(const std::vector<std::string>& words);

/// The terminal of a CI job is its log, so it masks secrets, too. One such as "pass" stays, since Hearsay's
/// own words must not change.
std::string masked_for_terminal(std::string_view text);

}  // namespace hearsay::cli
