#pragma once

// Reads the keys `at`, `for`, `until` and `every` of a [[fault]], which say when it is active.

#include <optional>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

struct DurationBounds {
  Duration min;
  Duration max;
};

/// The type for a duration, or for a range from which the seed draws one.
ValueType<DurationBounds> times(Duration minimum, std::string_view example);

/// The times of a run against which fault windows are validated, and from which they take their defaults.
struct RunSchedule {
  Tick opens = 0;  ///< The default start of a fault: the end of the warmup.
  /// The default end of a fault: the start of the recovery time that `settle` in [run] reserves, or `kNever`.
  Tick closes = kNever;
  /// The latest valid start of a fault. Not set if there is no limit, or it is unknown.
  std::optional<Tick> last_deadline = {};
};

RunSchedule schedule_of(const Scenario& scenario);

/// Reads the window of a fault, whose times may be ranges. `lasting` says whether the fault takes `for` and
/// `until`.
RandomTimes read_window(Fields& fields, bool lasting, const RunSchedule& schedule);

}  // namespace hearsay::scenario
