#pragma once

// The built-in protocol `memberlist` is a model of Serf. This file reports when a scenario leaves the range
// in which the model was validated against the real program. docs/contributing/studies.md describes the
// validation.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// The reasons why simulated results may not hold for the real program that the model imitates.
struct SimulationCaveats {
  std::vector<std::string> reasons = {};  ///< Without duplicates; empty if the model is validated.
  std::string command = {};               ///< The command that tests the real program.

  /// Adds a reason for each setting of `scenario` that is outside the validated range. Does nothing unless
  /// the protocol is `memberlist`.
  void add(const scenario::Scenario& scenario);

  /// Returns the reasons and the command in two sentences, or "" if there is no reason.
  std::string text() const;
};

SimulationCaveats unchecked(const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
