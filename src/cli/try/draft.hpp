#pragma once

#include <string>

#include "programs/servers/first_look.hpp"

namespace hearsay::cli {

/// A commented description to start from. `alone` is the first look at the command, and `file` the name of
/// the text. This runs three nodes, perhaps twice, to see how they find each other.
std::string draft_description(const std::string& command, const programs::Listening& alone,
                              const std::string& file);

}  // namespace hearsay::cli
