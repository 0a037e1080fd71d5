#pragma once

#include <string>

#include "discovery/drafting/initial_probe.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

struct DescriptionDraft {
  std::string text;
  std::string remarks;  ///< lines that say which requests were tried, and what came of them
};

/// The commands in the comments of a draft have these words.
struct DraftNames {
  std::string hearsay;
  std::string file;
};

/// A commented description to start from. `alone` is the first look at the command. This runs three nodes
/// several times, to see how they find each other and which requests work.
DescriptionDraft draft_description(runner::Runner& runner, const std::string& command,
                                   const drafting::InitialProbe& alone, const DraftNames& names);

}  // namespace hearsay::discovery
