#pragma once

// Generates the random test cases of a search. The generator works from the catalog, and knows no kind of
// fault by name.

#include <cstdint>

#include "testgen/fault_catalog.hpp"

namespace hearsay::testgen {

/// Returns the seed of run `number` (counted from 0) of the search with `seed`. The last six decimal digits
/// of the result are `number`, so a run's seed alone shows how far the search had come.
std::uint64_t seed_of_run(std::uint64_t seed, std::uint64_t number);
std::uint64_t number_of_run(std::uint64_t seed);

/// Generates the test case for a seed from `seed_of_run`. The run's number selects the template that it
/// follows (`RunShape` in shapes.hpp).
TestCase generate(const FaultCatalog& catalog, std::uint64_t seed);

}  // namespace hearsay::testgen
