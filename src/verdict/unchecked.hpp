#pragma once

// Where the model of Serf has been compared with the real program, and where it has not.
// docs/contributing/studies.md has the comparison.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// Why results of a model may not hold for the program that it stands for.
struct SimulationCaveats {
  std::vector<std::string> reasons = {};  ///< each once; empty: there is no such reason
  std::string command = {};               ///< tests the real program

  /// Adds what is outside of the comparison in this scenario. Only the protocol `memberlist` has any.
  void add(const scenario::Scenario& scenario);

  /// The reasons and the command, in two sentences. Empty if there is no reason.
  std::string text() const;
};

SimulationCaveats unchecked(const scenario::Scenario& scenario);

}  // namespace hearsay::verdict
