#pragma once

// Readers for the files of release 0.6 and earlier, which store conclusions rather than raw counts. The
// readers recover as much of a `SearchRecord` as they can. The old files do not have counts per test, so all
// runs count as generated runs. All functions throw `DamagedRecord`.

#include "store/record/fields.hpp"
#include "store/record/nights.hpp"

namespace hearsay::record {

/// Reads `hearsay/search/1`, 2 or 3.
SearchRecord old_search_in(const Json& json, int schema);

/// Reads the output of `try --json` (`hearsay/try/1`) from before it had the key "record".
SearchRecord old_result_in(const Json& json);

/// Reads `hearsay/nights/1`.
Nights old_nights_in(const Json& json);

/// Reads the shard number of `part`, and checks that it is from 1 to `identity.shards`.
std::uint32_t shard_in(const Json& part, const SearchIdentity& identity);

/// Reads the identity of a search from a part of any release.
SearchIdentity identity_in(const Json& json);

}  // namespace hearsay::record
