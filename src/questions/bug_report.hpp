#pragma once

// report.md: a failure as a maintainer of the program wants to read it.

#include <string>
#include <vector>

#include "report/report.hpp"
#include "runner/runner.hpp"
#include "verdict/failure.hpp"

namespace hearsay::questions {

/// Runs the scenario again under a tracer. Empty unless the failure is a crash or a hang, and the tracer saw
/// it.
std::vector<std::string> stack_of(runner::Runner& runner, scenario::Scenario scenario,
                                  const verdict::Failure& failure);

/// The outcome must have a journal. `hearsay` names this release.
std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const std::vector<std::string>& stack, const std::string& hearsay);

}  // namespace hearsay::questions
