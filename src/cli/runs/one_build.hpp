#pragma once

// A result belongs to one build of the user's program.

#include <functional>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// Returns a function that throws CannotRun once a program or script of these scenarios has had other bytes
/// than now. Any thread may call it.
std::function<void()> guard_of_build(const std::vector<const scenario::Scenario*>& scenarios);

}  // namespace hearsay::cli
