#pragma once

#include <string>

#include "programs/drafting/first_look.hpp"

namespace hearsay::cli {

struct Drafted {
  std::string text;
  std::string remarks;  ///< lines that say which requests were tried, and what came of them
};

/// A commented description to start from. `alone` is the first look at the command, and `file` the name of
/// the text. This runs three nodes several times, to see how they find each other and which requests work.
Drafted draft_description(const std::string& command, const drafting::Listening& alone,
                          const std::string& file);

}  // namespace hearsay::cli
