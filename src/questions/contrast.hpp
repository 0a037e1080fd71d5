#pragma once

// Holds a run that fails against the nearest one that passes, to find the lines that matter.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "results/measure/journal.hpp"
#include "runner/runner.hpp"
#include "search/minimize.hpp"

namespace hearsay::questions {

struct PassingRun {
  std::string change;  ///< how it differs: "without any fault"
  std::shared_ptr<const measure::Journal> journal;
  Tick end;
};

/// Runs the scenario with a step as short as a threshold allows, then without its last step, and then without
/// any. Returns the first run that lacks the signature; nothing if all have it.
std::optional<PassingRun> nearest_passing(runner::Runner& runner, const scenario::Scenario& failing,
                                          const std::string& signature,
                                          const std::vector<search::Threshold>& thresholds);

/// A line of a log, or an event of a connection.
struct Happened {
  Tick at;
  std::string text;
  bool is_of_connection = false;
  char sign = ' ';  ///< '+': only the run that fails has it. '-': only the one that passes
};

/// What a node did from `since` on, in order. It leaves out what every start prints.
std::vector<Happened> happenings_of(const measure::Journal& journal, NodeId node, Tick since);

/// Those that only one of the two runs has, in order. A kind of line comes at most three times. Of the
/// events of connections, only the first twelve come: a restart makes so many that they would bury the log.
std::vector<Happened> differences_of(const measure::Journal& failing, const PassingRun& passing, NodeId node,
                                     Tick since);

}  // namespace hearsay::questions
