#pragma once

#include <string_view>
#include "history/history.hpp"

namespace hearsay::checks {

/// Returns the finding for a process of a node that has ended by itself. `who` is a prefix for its text. The
/// caller fills in the parts of the signature.
metrics::Finding finding_of_end(const history::History& history, std::string_view who,
                                const history::NodeChange& end);

/// Completes the signature of a crash or a hang with a stack frame. Call this once `crash.exit` has a stack.
void name_by_stack(metrics::Finding& crash);

}  // namespace hearsay::checks
