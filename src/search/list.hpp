#pragma once

// Builds the tests for one program: the fixed tests that apply to it, and the generated runs.

#include <string>
#include <string_view>
#include <vector>

#include "search/suite/table.hpp"
#include "search/suite/test.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

/// Returns the fixed tests of `try`, in the order in which they run. The first has no faults.
std::vector<Test> fixed_tests(const ProgramUnderTest& program, std::uint64_t seed);

/// Returns the tests of the standard suite for `check`, before their times are scaled to the program's
/// measured timers.
std::vector<Test> standard_tests(const ProgramUnderTest& program, std::uint64_t seed);

/// Returns the catalog of steps that the search may generate. `traffic` has the protocols and ports seen in
/// the fault-free run. Without it, no step targets a single protocol or port.
testgen::FaultCatalog catalog_of(const ProgramUnderTest& program,
                                 const testgen::FaultFreeTraffic& traffic = {});

/// Returns the generated test with this seed.
Test generated_test(const ProgramUnderTest& program, const testgen::FaultCatalog& catalog,
                    std::uint64_t seed);

/// A test's name, and one sentence about it for servers and one for programs that speak Maelstrom's protocol.
/// A sentence is empty if the test does not exist for that kind of program.
struct ListedTest {
  std::string name;
  std::string for_servers = {};
  std::string for_maelstrom = {};
};

/// Returns all tests in suite/table.cpp, for `hearsay list tests`.
std::vector<ListedTest> listed_tests();

/// Returns the test with this name, or a generated run for `kSearch`. Throws `InputError` if the program has
/// no such test. If only the standard suite has the test, its times are not yet scaled to the program's
/// timers.
Test test_named(std::string_view name, ProgramUnderTest program, std::uint64_t seed);

/// Returns the test with this name. Throws `InputError` if there is none.
Test test_among(const std::vector<Test>& tests, std::string_view name);

}  // namespace hearsay::search
