#pragma once

// Measures what `check` will cost for a suite.

#include <map>
#include <string>
#include <vector>

#include "runner/runner.hpp"

namespace hearsay::questions {

struct SuiteCost {
  struct Runs {
    std::uint64_t count = 0;
    Duration time = 0;  ///< On one processor.
  };

  Runs baseline = {};
  Runs check = {};  ///< If nothing looks worse.
  std::map<std::string, Duration> costly_polls =
      {};  ///< The periods of the requests, if those are most of the work.
};

/// Runs each scenario once, and the first one again with less polling.
SuiteCost cost_of(runner::Runner& runner, const std::vector<scenario::Scenario>& suite,
                  runner::Listener& listener);

}  // namespace hearsay::questions
