#pragma once

// Turns a failure into a regression test, and counts how many runs of that test show the bug.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// A test has at least so many runs.
inline constexpr std::uint32_t kLeastRunsOfTest = 10;

/// Returns the keys of a test, as TOML. Its first run is that of `failure`, and its other runs have other
/// seeds and nearby timings. If `description` is not null, the test has only what differs from that, and must
/// extend it.
std::string regression_test(const scenario::Scenario& failure, const scenario::Scenario* description,
                            std::uint32_t runs);

struct Strength {
  std::uint32_t runs = 0;
  std::uint32_t showing = 0;                         ///< So many runs show the bug.
  std::map<std::string, std::uint32_t> others = {};  ///< So many runs fail with each other signature.
};

/// Runs a test with more and more seeds, until several runs have shown the bug with this signature, or until
/// it has become too long. Returns nothing if it is interrupted. Throws what a run threw.
std::optional<Strength> strength_of(runner::Runner& runner, const scenario::Scenario& test,
                                    const std::string& signature,
                                    runner::Listener& listener = runner::nobody());

}  // namespace hearsay::questions
