#pragma once

// `check --against` for models: another build of Hearsay measures the scenario, and writes a baseline.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/input/arguments.hpp"
#include "scenario/scenario.hpp"
#include "store/baseline/baseline.hpp"

namespace hearsay::cli {

/// Throws InputError unless `path` is a program that calls itself hearsay. Call it before there are threads.
void need_hearsay(const std::string& path);

/// Lets the program at `path` measure the file of `scenario`, with the same seeds and `overrides`. Returns
/// nothing after ^C. Throws InputError if that program refuses the scenario, and CannotRun if it fails.
std::optional<baseline::BaselineEntry> measure_with(const std::string& path,
                                                    const scenario::Scenario& scenario,
                                                    const Overrides& overrides, std::uint32_t runs,
                                                    std::uint32_t jobs);

}  // namespace hearsay::cli
