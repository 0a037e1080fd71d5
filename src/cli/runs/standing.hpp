#pragma once

// How the rows of `compare`, `sweep` and `report` stand against each other.

#include <cstddef>
#include <vector>

#include "results/report/comparison.hpp"

namespace hearsay::cli {

/// Marks the reference, and gives every other row its standing, unless one of the two was interrupted.
void set_against(std::vector<report::Row>& rows, std::size_t reference);

/// Marks the row that is better than every other row, if there is one.
void mark_winner(std::vector<report::Row>& rows);

}  // namespace hearsay::cli
