#pragma once

// report.md: a failure as a maintainer of the program wants to read it.

#include <string>

#include "results/report/report.hpp"
#include "results/verdict/failure.hpp"

namespace hearsay::questions {

/// The outcome must have a journal. `hearsay` names this release.
std::string report_on(const report::Result& result, const verdict::Failure& failure,
                      const std::string& hearsay);

}  // namespace hearsay::questions
