#pragma once

// Runs without faults, against which checks hold a run with faults.

#include <functional>
#include <optional>

#include "history/record.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// For a second run that tells what the faults did. It writes no logs, and has no checker.
scenario::Scenario without_faults(scenario::Scenario scenario);

/// What the cluster of a scenario does without faults, on the same links. It has either no writes, or the
/// same ones and at least this `age`. `measure` runs it; it returns nothing if it is interrupted. The answer
/// does not depend on the seed. So many runs share one, and it does not matter which of them asks first.
std::optional<history::Calm> calm_of(
    const scenario::Scenario& scenario, bool has_writes, Duration age,
    const std::function<std::optional<history::Calm>(const scenario::Scenario&)>& measure);

}  // namespace hearsay::programs
