#pragma once

// The parts of report.md that quote what nodes answered and logged.

#include <optional>
#include <string>

#include "measure/finding.hpp"
#include "questions/passing_run.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::questions {

/// All references must outlive it.
struct Evidence {
  const scenario::Scenario& scenario;
  const measure::Journal& journal;
  const measure::Finding& finding;
  const std::optional<PassingRun>& passing;
  Tick first_step;  ///< kNever: the run has none
  Tick shows;       ///< when the finding did

  /// Each returns a section of Markdown. It is empty if there is nothing to show.
  std::string answers() const;
  std::string operations() const;
  std::string lines() const;
};

/// A block of code in Markdown, for any bytes.
std::string as_block(const std::string& text);

}  // namespace hearsay::questions
