#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Masks the registered secrets in a finished file, and keeps it valid. `format` is the name of a format or
/// the extension of a file.
std::string masked_file(std::string_view format, std::string text);

}  // namespace hearsay::report
