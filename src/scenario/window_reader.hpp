#pragma once

// When a fault is open: the keys at, for, until and every of a [[fault]].

#include <optional>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {

struct DurationBounds {
  Duration min;
  Duration max;
};

/// A duration, or a range from which the seed picks one.
ValueType<DurationBounds> times(Duration minimum, std::string_view example);

/// The course of a run. Windows are checked against it, and take their defaults from it.
struct RunSchedule {
  Tick opens = 0;        ///< the end of the warmup
  Tick closes = kNever;  ///< the beginning of the settle phase; kNever: windows last to the end
  std::optional<Tick> last_deadline = {};  ///< nothing: there is none, or it is unknown
};

/// The course of a run of `scenario`.
RunSchedule schedule_of(const Scenario& scenario);

/// Reads the window in `fields`. `lasting`: the kind of the fault takes `for` and `until`.
/// Its times may be ranges.
RandomTimes read_window(Fields& fields, bool lasting, const RunSchedule& schedule);

}  // namespace hearsay::scenario
