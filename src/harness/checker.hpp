#pragma once

// A checker of the user's own.

#include <functional>
#include <optional>

#include "history/json_lines.hpp"

namespace hearsay::harness {

/// Runs the command `check` of [nodes] on a history, in real time. Returns its objection, if it has one.
/// Throws CannotRun if it hangs or breaks, and host::Abandoned once `is_abandoned` returns true.
std::optional<metrics::Finding> run_checker(const scenario::ProgramConfig& programs,
                                            const history::JsonLines& history,
                                            const std::function<bool()>& is_abandoned);

}  // namespace hearsay::harness
