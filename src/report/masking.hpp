#pragma once

// Masks the secrets in a file that is about to be written. It knows formats, but no results. So a new field
// or a new file needs no code here.

#include <string>
#include <string_view>

#include "scenario/secret_mask.hpp"

namespace hearsay::report {

/// Returns the text without the secrets, and still valid in its format. `format` is the name of one, or the
/// ending of a file: "junit" or "xml". An unknown one is plain text. Scenarios stay as they are, since they
/// have references.
std::string masked_file(std::string_view format, std::string text, const scenario::SecretMask& mask);

}  // namespace hearsay::report
