#pragma once

#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Keeps the meaning of each `--set` in the tree that was written for a description of an earlier release.
void upgrade_old_settings(Table& tree);

}  // namespace hearsay::scenario
