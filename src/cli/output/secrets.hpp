// The secrets of all scenarios that this command has read. Its summaries mask them, also those of an error.
#pragma once

#include <string>
#include <vector>

#include "report/masking.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Several threads may call this, but none may read the secrets meanwhile.
void note_secrets(const scenario::Scenario& scenario);

/// Says how to supply the secrets that a written file leaves out.
void print_given_secrets();

/// Longer ones come first.
const std::vector<std::string>& noted_secrets();

/// Returns a sentence or a result without the noted secrets.
template <typename Value>
Value masked_for(report::Audience reader, Value value) {
  return report::SecretMasker(noted_secrets(), reader).masked(std::move(value));
}

}  // namespace hearsay::cli
