#pragma once

#include <string>

#include "discovery/drafting/initial_probe.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// A generated description, for the user to edit.
struct DescriptionDraft {
  std::string text;
  std::string remarks;  ///< Lines for the terminal that say which requests were tried, and with what result.
};

/// The names to use in the example commands in a draft's comments: Hearsay's executable, and the draft's
/// file.
struct DraftNames {
  std::string hearsay;
  std::string file;
};

/// Drafts a commented description of the server that `command` starts. `alone` is the result of
/// `drafting::initial_probe` for the command. This runs small clusters several times, to see how the nodes
/// find each other and which requests work.
DescriptionDraft draft_description(runner::Runner& runner, const std::string& command,
                                   const drafting::InitialProbe& alone, const DraftNames& names);

}  // namespace hearsay::discovery
