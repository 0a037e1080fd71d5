// The secrets of all scenarios that this command has read. Each file that it writes masks them.
#pragma once

#include "scenario/scenario.hpp"
#include "scenario/secret_mask.hpp"

namespace hearsay::cli {

/// Several threads may call this.
void note_secrets(const scenario::Scenario& scenario);

/// Says how to supply the secrets that a written file leaves out.
void print_given_secrets();

scenario::SecretMask noted_secrets();

}  // namespace hearsay::cli
