#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Formats `text` as one CSV field (RFC 4180), with control characters escaped. Text that a spreadsheet would
/// run as a formula, or GitHub Actions as a command, gets a leading apostrophe. Numbers are unchanged.
std::string csv_field(std::string_view text);

}  // namespace hearsay::report
