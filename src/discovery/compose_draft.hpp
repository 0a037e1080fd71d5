#pragma once

#include <filesystem>

#include "discovery/draft.hpp"

namespace hearsay::discovery {

/// Returns a description that extends a compose file by the path `base`. `scenario` is that file.
DescriptionDraft draft_for_compose(runner::Runner& runner, const scenario::Scenario& scenario,
                                   const std::filesystem::path& base, const DraftNames& names);

}  // namespace hearsay::discovery
