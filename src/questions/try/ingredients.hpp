#pragma once

// The faults that `hearsay try` draws, by name, and its random draws.

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <numeric>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "faults/drawing.hpp"
#include "questions/try/attempt.hpp"

namespace hearsay::questions {

using faults::Draw;

/// The fault with this name. `draw` decides its strength and its nodes.
PlannedFault planned(std::string_view name, const Draw& draw, Duration at, Duration length);

/// `count` ingredients for Maelstrom's protocol that work in real time, and that `faults` does not have.
std::vector<std::string_view> other_ingredients(const Draw& draw, std::size_t count,
                                                const std::vector<PlannedFault>& faults);

}  // namespace hearsay::questions
