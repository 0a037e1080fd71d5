#pragma once

#include "results/report/limit.hpp"

namespace hearsay::questions {

/// Adds a batch of runs to a row of `limit`: their number, their loss, the faults that hit, and their notes.
void add_batch(const scenario::Scenario& scenario, const measure::Outcome& batch, report::LimitRow& row);

}  // namespace hearsay::questions
