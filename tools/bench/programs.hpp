#pragma once

#include <string>
#include <vector>

namespace hearsay::bench {

struct ProgramsPlan {
  std::vector<std::string> commands = {};  ///< empty: the examples
  std::vector<std::string> servers = {};   ///< descriptions; with neither, also those that come with Hearsay
  std::vector<std::string> settings = {};  ///< as --set takes them
  std::string against = {};                ///< another hearsay
  unsigned runs = 10;                      ///< in each round
  unsigned rounds = 5;
};

/// Prints what a run of each program costs, how much of that the nodes take, and their trapped calls.
void run_programs(const ProgramsPlan& plan);

}  // namespace hearsay::bench
