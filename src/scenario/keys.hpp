#pragma once

// Flattens a scenario into keys and values, so that two scenarios can be compared.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Returns every key of `tree` with its value as text: "gossip.fanout" → "3", "fault.bad wifi.to" → "[1, 4]".
/// A table in an array is identified by its `name`, or else by its position from 1, as in "expect.1.that". An
/// empty table counts as a value.
std::map<std::string, std::string> keys_of(const Table& tree);

/// Returns the keys of the file at `path`, after applying `extends` and `settings` as `read` does. Throws
/// `InputError` if that fails, but does not validate the keys and values.
std::map<std::string, std::string> keys_of(const std::filesystem::path& path, const Registry& known,
                                           const std::vector<std::string>& settings);

}  // namespace hearsay::scenario
