#pragma once

// A partition or a fault that drops packets tests delivery only if a write is in flight while the fault is
// active. Hearsay checks that such a write exists, unless it has itself chosen the number of writes that
// clients make.

#include <optional>
#include <string>

#include "metrics/program_result.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

inline bool must_meet_a_write(const scenario::Fault& fault) {
  return (fault.effect == scenario::Effect::separates || fault.effect == scenario::Effect::drops) &&
         !fault.is_optional;
}

/// Names a fault that overlapped no write in any run, and suggests a fix. Returns nothing if there is no such
/// fault.
std::optional<std::string> why_no_write_met(const metrics::ProgramResult& run_result,
                                            const scenario::Scenario& scenario);

}  // namespace hearsay::checks
