#pragma once

#include <cstdint>
#include <string>

namespace hearsay::harness {

/// Returns when the latest certificate in this file becomes valid, in seconds since 1970. The file may be
/// DER, or any text with PEM in it. Returns 0 if it has none.
std::int64_t start_of_certificates(const std::string& path);

}  // namespace hearsay::harness
