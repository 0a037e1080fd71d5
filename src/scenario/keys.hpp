#pragma once

// What a scenario says, key by key, so that two scenarios can be compared.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "scenario/reader.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario {

/// Every key of a tree with its value as text: "gossip.fanout" → "3", "fault.bad wifi.to" → "[1, 4]". Tables
/// in arrays are called by their `name`, else by their number from 1: "expect.1.that". Tables without keys
/// are keys themselves.
std::map<std::string, std::string> keys_of(const Table& tree);

/// The keys of the file at `path`, merged with what it extends and with `settings`, as `read` does it. Throws
/// InputError as `read` does, but does not check what keys and values mean.
std::map<std::string, std::string> keys_of(const std::filesystem::path& path, const Registry& known,
                                           const std::vector<std::string>& settings);

}  // namespace hearsay::scenario
