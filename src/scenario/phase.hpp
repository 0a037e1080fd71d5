#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

inline constexpr std::string_view kWarmup = "warmup";
inline constexpr std::string_view kSettle = "settle";

/// A named time window of a run. `during` in an expectation refers to one.
struct Phase {
  std::string name;
  Window window;
};

/// Returns the phases of a run: "warmup" at its start and "settle" at its end, if [run] sets them, and one
/// phase per fault. A fault's phase has the fault's name and window. If the fault kills nodes, the phase
/// lasts for their longest possible downtime.
std::vector<Phase> phases(const Scenario& scenario);

}  // namespace hearsay::scenario
