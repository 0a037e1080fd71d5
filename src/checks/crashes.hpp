#pragma once

#include "history/history.hpp"

namespace hearsay::checks {

/// The scope of the finding that a process of a node has ended by itself. `is_fatal`: by a signal or a hang.
measure::Scope scope_of_end(const history::History& history, NodeId node, Tick at, bool is_fatal,
                            bool was_up);

}  // namespace hearsay::checks
