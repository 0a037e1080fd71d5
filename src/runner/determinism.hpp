#pragma once

// Implements --check-determinism: checks that two runs with the same seed produce the same events.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "metrics/event.hpp"
#include "runner/repeat.hpp"

namespace hearsay::runner {

/// Returns a `Run` that executes each scenario twice, first with `run` and then with `again`, and returns the
/// first outcome. Both must use the same deterministic world. An interrupted run is not checked.
///
/// If the traces of built-in nodes differ, the `Run` throws `Bug`. It first calls `again` twice more, so that
/// the message can show the first event that differs. If the runs of a user's program differ, it throws
/// `CannotRun`.
Run checked(Run run, Run again);

/// The first place at which two traces differ.
struct TraceDifference {
  std::uint64_t line;  ///< The line number in both traces, starting at 1.
  std::string first;   ///< That line of the first trace; empty if the trace has ended.
  std::string second;
};

/// Calls `first` and `second`, which each run `scenario` and send its events to the given sink. Returns the
/// first difference between the two traces, or nothing if they are equal. The traces go to temporary files;
/// throws `CannotRun` if those cannot be written.
std::optional<TraceDifference> first_difference(const scenario::Scenario& scenario,
                                                const std::function<void(metrics::EventSink&)>& first,
                                                const std::function<void(metrics::EventSink&)>& second);

}  // namespace hearsay::runner
