#pragma once

// Reads the results in a block of "hearsay/baseline/1".
//
//   first, fresh  the runs from `seed` up, and as many from 2^32 up; each has the following
//   committed     for each version, by run, whether it committed: how many in a row did, how many then did
//                 not, and so on
//   within        the same for each time limit of an expectation
//   sent, learned a number for each run
//   totals        the sums of these lines

#include <cstdint>
#include <nlohmann/json_fwd.hpp>

#include "regression/samples.hpp"

namespace hearsay::baseline {

/// Fills `samples` from `sample`, the object `first`. `samples` knows its versions. The schema has no nodes
/// reached, no latencies, and no expectations. `numbers_left` counts down the numbers that the file may hold.
/// Throws DamagedRecord if a line is malformed, or does not match its total.
void read_first_schema(const nlohmann::json& sample, std::uint64_t runs, std::uint64_t& numbers_left,
                       regression::Samples& samples);

}  // namespace hearsay::baseline
