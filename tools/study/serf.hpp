#pragma once

// The study that runs the model `serf-lan` and real Serf on the same scenarios.

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::study {

struct Serf {
  std::vector<std::string> cases;  ///< empty: all
  std::uint32_t repeat = 1;        ///< runs of real Serf in each case
  std::uint32_t model_runs = 5;
};

/// The names of all cases.
std::vector<std::string> serf_cases();

/// Prints a table in Markdown, each row when it is measured. Throws if Serf cannot run.
void run_serf(const Serf& study);

}  // namespace hearsay::study
