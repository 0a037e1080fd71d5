#pragma once

// The run-length encoding of a baseline's rows. A row is one line with a number for each run.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "regression/samples.hpp"

namespace hearsay::baseline {

/// Encodes `values` as one line. A repeated number is written once, after its count: "3*751 748". If
/// `may_have_gaps`, `regression::kNotEvaluated` is written as "-".
std::string coded(const std::vector<std::uint64_t>& values, bool may_have_gaps = false);

/// Decodes a line that `coded` wrote. Returns nothing if the line is malformed, or does not have exactly
/// `count` numbers.
std::optional<std::vector<std::uint64_t>> decoded(std::string_view line, std::uint64_t count,
                                                  bool may_have_gaps = false);

/// Decodes a line of schema 1: how many versions in a row committed, how many then did not, and so on.
/// Returns the number of commits in each run, or nothing unless the line covers exactly `runs` * `versions`
/// versions.
std::optional<std::vector<std::uint64_t>> decoded_flags(std::string_view line, std::uint64_t runs,
                                                        std::uint64_t versions);

/// Returns the sum of all numbers in `samples`. A baseline file stores it as the checksum of a scenario's
/// results.
std::uint64_t sum_of(const regression::Samples& samples);

}  // namespace hearsay::baseline
