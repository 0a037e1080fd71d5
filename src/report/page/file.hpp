#pragma once

#include <string>

namespace hearsay::page {

/// The page with a recording in it, as one file that works without other files or a network.
std::string file_with(const std::string& recording);

}  // namespace hearsay::page
