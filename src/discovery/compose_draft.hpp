#pragma once

#include <filesystem>

#include "discovery/draft.hpp"

namespace hearsay::discovery {

/// Drafts a description that extends a compose file. `scenario` is the loaded compose file, and `base` is its
/// path as written in `extends`.
DescriptionDraft draft_for_compose(runner::Runner& runner, const scenario::Scenario& scenario,
                                   const std::filesystem::path& base, const DraftNames& names);

}  // namespace hearsay::discovery
