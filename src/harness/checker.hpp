#pragma once

// Runs the user's external checker program on the history of a run.

#include <functional>
#include <optional>

#include "history/json_lines.hpp"

namespace hearsay::harness {

/// Runs the command `check` of [nodes] in real time, with `history` on its standard input. Returns a finding
/// if the command rejects the history. Throws `CannotRun` if the command hangs or crashes, and
/// `host::Abandoned` once `is_abandoned` returns true.
std::optional<metrics::Finding> run_checker(const scenario::ProgramConfig& programs,
                                            const history::JsonLines& history,
                                            const std::function<bool()>& is_abandoned);

}  // namespace hearsay::harness
