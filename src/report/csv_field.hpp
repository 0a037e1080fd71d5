#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// `text` as one field of a CSV line (RFC 4180). Control characters are escaped. Text that a spreadsheet
/// would take for a formula, or GitHub for a command, gets a leading apostrophe. Numbers stay as they are.
std::string csv_field(std::string_view text);

}  // namespace hearsay::report
