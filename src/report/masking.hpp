#pragma once

#include <string>
#include <string_view>

namespace hearsay::report {

/// Masks the registered secrets in the finished `text` of an output file, without breaking its syntax.
/// `format` is the name of the format, or the file's extension.
std::string masked_file(std::string_view format, std::string text);

}  // namespace hearsay::report
