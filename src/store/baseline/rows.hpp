#pragma once

// A number for each run, as one short line.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "regression/samples.hpp"

namespace hearsay::baseline {

/// Writes the numbers in one line. A number that repeats is written once, with a count: "3*751 748".
std::string coded(const std::vector<std::uint64_t>& values, bool may_have_gaps = false);

/// Reads exactly `count` numbers from such a line. Returns nothing if the line has any other form.
/// If it `may_have_gaps`, "-" stands for regression::kNotJudged.
std::optional<std::vector<std::uint64_t>> decoded(std::string_view line, std::uint64_t count,
                                                  bool may_have_gaps = false);

/// Reads a line of schema 1: how many versions in a row committed, how many then did not, and so on. Returns
/// the commits of each run, or nothing unless the line has exactly `runs` times `versions` versions.
std::optional<std::vector<std::uint64_t>> decoded_flags(std::string_view line, std::uint64_t runs,
                                                        std::uint64_t versions);

/// The sum of all numbers.
std::uint64_t sum_of(const regression::Samples& samples);

}  // namespace hearsay::baseline
