#pragma once

// Supports `check --against` for built-in nodes: another Hearsay executable measures the scenario, and writes
// a temporary baseline.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/input/arguments.hpp"
#include "scenario/scenario.hpp"
#include "store/baseline/baseline.hpp"

namespace hearsay::cli {

/// Throws `InputError` unless `path` is a program whose --version starts with "hearsay". It may fork, so call
/// it before any worker thread starts.
void check_is_hearsay(const std::string& path);

/// Has the Hearsay at `path` measure the file of `scenario`, with the same seeds and `overrides`. Returns
/// nothing if interrupted. Throws `InputError` if that program rejects the scenario, and `CannotRun` if it
/// fails.
std::optional<baseline::BaselineEntry> measure_with(const std::string& path,
                                                    const scenario::Scenario& scenario,
                                                    const Overrides& overrides, std::uint32_t runs,
                                                    std::uint32_t jobs);

}  // namespace hearsay::cli
