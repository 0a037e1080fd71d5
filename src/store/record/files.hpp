#pragma once

// The files that hold records: the part of a search, and a file of nights. See docs/rules/formats.md.
// files.cpp maps each key of a record to a field, which record.hpp explains.

#include <nlohmann/json_fwd.hpp>

#include <string>

#include "store/record/nights.hpp"
#include "store/record/record.hpp"

namespace hearsay::record {

/// What `try --json` writes has this object under the key "record".
nlohmann::json object_of(const SearchRecord& record);

std::string to_json(const SearchRecord& record);
std::string to_json(const Nights& nights);

/// Reads a part of any release, or what `try --json` wrote. Throws InputError, which calls the text `file`.
SearchRecord parse_record(const std::string& json, const std::string& file);

/// Reads a file of nights of any release. Throws InputError, which calls the text `file`.
Nights parse_nights(const std::string& json, const std::string& file);

}  // namespace hearsay::record
