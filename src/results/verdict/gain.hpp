#pragma once

// Built-in nodes may send more if that brings a gain.

#include <optional>

#include "results/verdict/change.hpp"

namespace hearsay::verdict {

/// Returns how many times the traffic may grow for what has got better, or nothing if nothing has. All runs
/// together must show that more versions commit, that more nodes learn them, or that commits come sooner.
/// The gain must be as large as a loss that matters. It excuses
/// several times the traffic, and more only if it is that many times better itself.
std::optional<double> excused_growth(const Figures& before, const Figures& now);

}  // namespace hearsay::verdict
