#pragma once

// The column `details` of a row. It is JSON, and has all that a verdict reads and that has no column of its
// own. Each key is optional, so a new field needs no new schema. It has no logs.

#include <string>

#include "store/rows.hpp"

namespace hearsay::store {

std::string write_details(const StoredRow& measured);

/// Completes what the other columns have given. Returns false if the text does not fit them.
bool read_details(const std::string& text, StoredRow& measured);

}  // namespace hearsay::store
