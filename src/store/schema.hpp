#pragma once

// Creates and validates the tables of a store. columns.hpp maps their columns to the fields that
// metrics/outcome.hpp explains.

#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// Whether the database is still empty, like a newly created file.
bool is_empty(Database& database);

/// Creates the tables in an empty file. Call this within a transaction.
void create_schema(Database& database);

/// Validates the file and returns its schema. Throws `InputError` unless the file has the tables of a
/// released schema, and passes SQLite's integrity and foreign key checks.
Schema check_schema(Database& database);

}  // namespace hearsay::store
