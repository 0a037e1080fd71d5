#pragma once

// How `hearsay try` tests one kind of program, as data: its fixed tests, and the budget of its search. Work
// is counted as in `metrics::ProgramResult::work`.

#include <string>
#include <vector>

#include "search/suite/test.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

struct TestProfile {
  std::string (*title)(const ProgramUnderTest& program);

  /// Returns the fixed tests. The first has no faults. Cheap tests that often find bugs follow, and the
  /// expensive ones come last.
  std::vector<Test> (*fixed_tests)(const ProgramUnderTest& program, std::uint64_t seed);

  Duration recovery_period;  ///< The minimum time between the end of the faults and the last read.
  const testgen::SearchScale& (*scale)();
  std::uint64_t work;  ///< The minimum work budget of the default search.
  /// No run is charged more than `work / min_runs`, so the search makes at least this many.
  std::uint64_t min_runs;
  /// The minimum charge for a run, since starting its processes is not counted as work.
  std::uint64_t work_of_run = 0;
  /// If the fixed tests are cheap, the search continues until both together have done this much work.
  std::uint64_t work_with_fixed_tests = 0;

  /// Fixed tests are interleaved with generated runs. This much work, divided by that of the fault-free run,
  /// gives the number of generated runs before each such test. If 0, all fixed tests come first.
  std::uint64_t work_before_fixed_test = 0;

  /// Given the steps of a failing run, returns a sentence on why the tool that users of this kind of program
  /// usually test with, such as Maelstrom, would not produce them. Null if there is no such tool.
  std::string (*beyond)(const std::vector<testgen::TestStep>& steps) = nullptr;
};

TestProfile maelstrom_profile();
TestProfile server_profile();

}  // namespace hearsay::search
