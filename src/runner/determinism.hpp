#pragma once

// Checks that a run gives the same events every time.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "metrics/event.hpp"
#include "runner/repeat.hpp"

namespace hearsay::runner {

/// Returns a Run that runs each scenario twice: by `run`, then by `again`. Both must be the same
/// deterministic world. It returns the outcome of `run`, and throws Bug if the digests of the two traces
/// differ. To explain that, it runs `again` twice more and shows the first event that differs, if any does.
/// An interrupted run is not checked.
Run checked(Run run, Run again);

/// The first place at which two traces differ.
struct TraceDifference {
  std::uint64_t line;  ///< from 1
  std::string first;   ///< the line of the first trace; empty if that has ended
  std::string second;
};

/// Compares the events that two runs of a scenario tell their sinks. Writes both traces to temporary files.
/// Throws CannotRun if there is no room for them.
std::optional<TraceDifference> first_difference(const scenario::Scenario& scenario,
                                                const std::function<void(metrics::EventSink&)>& first,
                                                const std::function<void(metrics::EventSink&)>& second);

}  // namespace hearsay::runner
