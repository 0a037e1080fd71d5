#pragma once

// What `hearsay try` does for a kind of program, as data: its fixed rows, and the scale of its search.

#include <string>
#include <vector>

#include "search/suite/test.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

struct TestProfile {
  std::string (*title)(const ProgramUnderTest& program);

  /// The first has no fault. Then come the cheap ones that find most, and the extra ones last.
  std::vector<Test> (*fixed_tests)(const ProgramUnderTest& program, std::uint64_t seed);

  Duration recovery_period;  ///< between the faults and the last read, at least
  const testgen::SearchScale& (*scale)();
  std::uint64_t work;      ///< the steps of the usual search, at least
  std::uint64_t min_runs;  ///< no run counts for more than this part of that work
  std::uint64_t work_of_run =
      0;  ///< each counts for at least this, since starting its processes takes no steps
  std::uint64_t work_with_rows =
      0;  ///< if the fixed rows are cheap, the search goes on until both have done this

  /// The search makes as many runs before each later row as this work would pay for without faults. With 0,
  /// all rows come first.
  std::uint64_t work_before_row = 0;

  /// What failing steps do that the users' usual tool does not, as a sentence. Null: there is no such tool.
  std::string (*beyond)(const std::vector<testgen::TestStep>& steps) = nullptr;
};

TestProfile maelstrom_profile();
TestProfile server_profile();

}  // namespace hearsay::search
