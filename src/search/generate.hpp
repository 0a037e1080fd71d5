#pragma once

// Draws the runs of a search. It knows no kind of fault by name.

#include <cstdint>

#include "search/menu.hpp"

namespace hearsay::search {

/// The seed of a run of the search. `number` counts the runs from 0. It is the last six digits of the result,
/// so the seed alone says how far the search has come.
std::uint64_t seed_of_run(std::uint64_t seed, std::uint64_t number);
std::uint64_t number_of_run(std::uint64_t seed);

const Lap& lap_of(const Scale& scale, std::uint64_t seed);

/// A run has rounds, each with a burst of steps. In a broad run, a burst has chains: a few steps around one
/// node, each aimed at the one before it. The first steps of the chains take turns through the menu, so that
/// a short search has each. The others come from a random half of it. A deep run has more rounds, with the
/// bursts of deep_burst.hpp.
TestCase generate(const Menu& menu, std::uint64_t seed);

}  // namespace hearsay::search
