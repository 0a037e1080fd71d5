#pragma once

// Estimates what `check` will cost for a suite.

#include <map>
#include <string>
#include <vector>

#include "runner/runner.hpp"

namespace hearsay::search {

struct SuiteCost {
  struct Runs {
    std::uint64_t count = 0;
    Duration time = 0;  ///< The processor time of Hearsay and the nodes.
  };

  Runs check = {};           ///< The runs of both builds if all pairs agree.
  Runs other_messages = {};  ///< The same if no pair agrees: `run.first_runs` pairs for each scenario.
  /// The poll interval of each request, by its key, if polling is most of the work. Otherwise empty.
  std::map<std::string, Duration> costly_polls = {};
};

class SuiteCostMeter {
 public:
  explicit SuiteCostMeter(runner::Runner& runner) : runner_(runner) {}

  /// Runs a scenario once, and records its cost. The first scenario is also run with longer poll intervals,
  /// to see how much of the cost comes from polling.
  void measure(scenario::Scenario scenario);

  std::size_t measured() const { return samples_.size(); }

  /// Returns the cost of a suite with this number of scenarios. Those that were not measured are estimated
  /// from those that were.
  SuiteCost cost_of(std::size_t scenarios) const;

 private:
  struct Sample {
    Duration time;
    std::uint32_t first_runs;
    bool is_in_real_time;
  };

  runner::Runner& runner_;
  std::vector<Sample> samples_;
  std::map<std::string, Duration> costly_polls_;
};

}  // namespace hearsay::search
