#pragma once

// Draws the runs of a search. It knows no kind of fault by name.

#include <cstdint>

#include "testgen/fault_catalog.hpp"

namespace hearsay::testgen {

/// The seed of a run of the search. `number` counts the runs from 0. It is the last six digits of the result,
/// so the seed alone says how far the search has come.
std::uint64_t seed_of_run(std::uint64_t seed, std::uint64_t number);
std::uint64_t number_of_run(std::uint64_t seed);

/// Draws a run of the shape whose turn it is: see shapes.hpp.
TestCase generate(const FaultCatalog& catalog, std::uint64_t seed);

}  // namespace hearsay::testgen
