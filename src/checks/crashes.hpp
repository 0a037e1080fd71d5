#pragma once

#include <string_view>
#include "history/history.hpp"

namespace hearsay::checks {

/// The finding that a process of a node has ended by itself. `who` begins its text. Its signature comes
/// later.
metrics::Finding finding_of_end(const history::History& history, std::string_view who,
                                const history::NodeChange& end);

/// Completes the signature of a crash or a hang, once its ending has a stack.
void name_by_stack(metrics::Finding& crash);

}  // namespace hearsay::checks
