#pragma once

// The files of release 0.6 and earlier hold conclusions. These readers fill a record with the facts among
// them. Such a file does not say which test showed what, so all its runs count as generated runs. They throw
// DamagedRecord.

#include "store/record/fields.hpp"
#include "store/record/nights.hpp"

namespace hearsay::record {

/// Reads `hearsay/search/1`, 2 or 3.
SearchRecord old_search_in(const Json& json, int schema);

/// Reads a `hearsay/try/1` that has no record.
SearchRecord old_result_in(const Json& json);

/// Reads `hearsay/nights/1`.
Nights old_nights_in(const Json& json);

/// Returns the number of a shard of this search.
std::uint32_t shard_in(const Json& part, const SearchIdentity& identity);

/// Reads the keys that name a search in a part of any release.
SearchIdentity identity_in(const Json& json);

}  // namespace hearsay::record
