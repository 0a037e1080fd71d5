#pragma once

// Finds the smallest scenario that still fails. A failure is easier to understand with few nodes, few
// versions and one dropped message.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "measure/outcome.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

struct Smallest {
  std::string toml;                ///< the scenario
  std::vector<std::string> story;  ///< what happens in it, in lines of at most 76 characters
  std::uint32_t runs = 0;          ///< how many runs it took to find it
};

/// The first thing that went wrong. For programs, it also says what a correct program does. Nothing if
/// nothing went wrong.
std::optional<measure::Finding> flaw_of(const measure::Outcome& outcome);

/// Makes a scenario smaller as long as it fails in the same way: a program makes the same mistake, or a
/// version is lost. Stops after `most`, even if a smaller one may exist. Returns nothing if the scenario does
/// not fail, or if interrupted.
std::optional<Smallest> shrink(runner::Runner& runner, const scenario::Scenario& scenario,
                               runner::Listener& listener = runner::nobody(),
                               std::optional<Duration> most = {});

}  // namespace hearsay::questions
