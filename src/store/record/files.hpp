#pragma once

// Reads and writes the files that hold search records: a part (the results of one shard), and a file of
// nights (nights.hpp). See docs/rules/formats.md. files.cpp maps each JSON key to a field, and record.hpp
// explains the fields.

#include <nlohmann/json_fwd.hpp>

#include <string>

#include "store/record/nights.hpp"
#include "store/record/record.hpp"

namespace hearsay::record {

/// Returns the record as a JSON object. `try --json` embeds it under the key "record".
nlohmann::json object_of(const SearchRecord& record);

std::string to_json(const SearchRecord& record);
std::string to_json(const Nights& nights);

/// Parses a part that any release of Hearsay wrote, or the output of `try --json`. Throws `InputError`, whose
/// message uses the name `file`.
SearchRecord parse_record(const std::string& json, const std::string& file);

/// Parses a file of nights from any release. Throws `InputError`, whose message uses the name `file`.
Nights parse_nights(const std::string& json, const std::string& file);

}  // namespace hearsay::record
