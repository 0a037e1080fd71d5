#pragma once

// A program that keeps its data in memory loses writes when a node goes down. Its description must say so.

#include <span>

#include "checks/check.hpp"

namespace hearsay::checks {

/// Names the key "durable" in each finding about a write that went down with a node which had written no
/// file.
void advise_on_memory(const Context& context, std::span<metrics::Finding> findings);

}  // namespace hearsay::checks
