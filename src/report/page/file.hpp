#pragma once

#include <string>

namespace hearsay::page {

/// Returns the interactive page as one self-contained HTML file, with the JSON `recording` compressed and
/// embedded.
std::string file_with(const std::string& recording);

}  // namespace hearsay::page
