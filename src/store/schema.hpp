#pragma once

// The tables of a store. columns.hpp maps their columns to the fields that metrics/outcome.hpp explains.

#include "store/columns.hpp"
#include "store/sqlite.hpp"

namespace hearsay::store {

/// Whether there is nothing in the file yet, as in one that was just made.
bool is_empty(Database& database);

/// Creates the tables in an empty file. Call this within a transaction.
void create_schema(Database& database);

/// Returns the schema of the file. Throws InputError unless the file has the tables of a released schema, is
/// not damaged, and each record fits its table.
Schema check_schema(Database& database);

}  // namespace hearsay::store
