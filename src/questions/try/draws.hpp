#pragma once

// What `hearsay try` draws from a seed. A correct program survives all of it.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "questions/try/test_case.hpp"

namespace hearsay::questions {

inline constexpr std::string_view kSearch = "search";

/// `count` of the `names` that `faults` does not have.
std::vector<std::string_view> other_faults(const faults::Draw& draw, std::span<const std::string_view> names,
                                           std::size_t count, const std::vector<PlannedFault>& faults);

/// A value for PlannedFault::of_timeout. The first node sees a death well before the last one, so most are
/// below 1.
double near_one(const faults::Draw& draw);

/// The seed of a run of the search. `round` counts the runs from 0. The last six digits of the result say how
/// far the search has come, so the seed alone describes the run.
std::uint64_t seed_of_round(std::uint64_t seed, std::uint64_t round);
std::uint64_t round_of_seed(std::uint64_t seed);

/// The run of the search with this seed. The search goes in laps. Each lap has one run for each main fault
/// and each change, and draws from wider ranges than the lap before it.
TestCase drawn_test(const Subject& subject, std::uint64_t seed);

/// The steps of work that the run with this seed may take; 0: that depends on its length.
std::uint64_t budget_of_round(const Subject& subject, std::uint64_t seed);

}  // namespace hearsay::questions
