#pragma once

// The column `details` of the table `results`. It is JSON, and holds every field that evaluation needs but
// that has no column. Each key is optional, so adding a field needs no new schema. Logs are not stored.

#include <string>

#include "store/rows.hpp"

namespace hearsay::store {

std::string write_details(const StoredRow& measured);

/// Adds the fields in the JSON `text` to `measured`, which must already hold the other columns. Returns false
/// if the JSON is malformed or inconsistent with those columns.
bool read_details(const std::string& text, StoredRow& measured);

}  // namespace hearsay::store
