#pragma once

#include <cstdint>
#include <string>

namespace hearsay::harness {

/// Returns the latest "not before" time of the certificates in a file, in seconds since 1970, or 0 if it has
/// none. The file may be DER, or any text that contains PEM.
std::int64_t start_of_certificates(const std::string& path);

}  // namespace hearsay::harness
