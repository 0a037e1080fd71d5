#pragma once

#include "report/compare/limit.hpp"

namespace hearsay::compare {

/// Adds a batch of runs to a row of `limit`: their number, their message loss, the faults that hit, and their
/// notes.
void add_batch(const scenario::Scenario& scenario, const metrics::Outcome& batch, report::LimitRow& row);

}  // namespace hearsay::compare
