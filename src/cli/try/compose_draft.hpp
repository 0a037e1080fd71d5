#pragma once

#include <filesystem>

#include "cli/try/draft.hpp"

namespace hearsay::cli {

/// Returns a description that extends a compose file. It will be saved as `file`.
Drafted draft_for_compose(const std::filesystem::path& compose, const std::filesystem::path& file);

}  // namespace hearsay::cli
