#pragma once

// Reads the results of one scenario in a baseline file of the schema "hearsay/baseline/1". The scenario's
// JSON object has two sets of runs: `first`, with seeds from its key `seed` upwards, and `fresh`, with as
// many seeds from 2^32 upwards. Each set has these keys, whose values are lines of numbers:
//
//  - `committed`: whether each version of each run committed, as alternating lengths: how many in a row did,
//    how many then did not, and so on.
//  - `within`: the same for each time limit of an expectation.
//  - `sent`, `learned`: for each run, the number of messages, and of deliveries of a version to a node.
//  - `totals`: the sum of each of the lines above.

#include <cstdint>
#include <nlohmann/json_fwd.hpp>

#include "regression/samples.hpp"

namespace hearsay::baseline {

/// Fills `samples` from `sample`, which is the JSON object `first`. `samples.versions` must already be set.
/// This schema records no nodes reached, latencies or expectations. `numbers_left` is how many more numbers
/// may be decoded from the file (see `kMaxNumbers`), and is decreased. Throws `DamagedRecord` if a line is
/// malformed or does not match its total.
void read_first_schema(const nlohmann::json& sample, std::uint64_t runs, std::uint64_t& numbers_left,
                       regression::Samples& samples);

}  // namespace hearsay::baseline
