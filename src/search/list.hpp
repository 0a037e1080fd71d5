#pragma once

// The tests of the table that fit one program, and the generated runs.

#include <string>
#include <string_view>
#include <vector>

#include "search/suite/table.hpp"
#include "search/suite/test.hpp"
#include "testgen/fault_catalog.hpp"

namespace hearsay::search {

/// From the easiest to the hardest. The first has no fault.
std::vector<Test> fixed_tests(const ProgramUnderTest& program, std::uint64_t seed);

/// The tests of the standard suite, before their times are fitted to the program.
std::vector<Test> standard_tests(const ProgramUnderTest& program, std::uint64_t seed);

/// What the search may draw. Without `traffic`, no step aims at a protocol or a port.
testgen::FaultCatalog catalog_of(const ProgramUnderTest& program,
                                 const testgen::FaultFreeTraffic& traffic = {});

/// The run of the search with this seed.
Test generated_test(const ProgramUnderTest& program, const testgen::FaultCatalog& catalog,
                    std::uint64_t seed);

/// A test, and what it does to each kind of program. A text is empty if that kind lacks the test.
struct ListedTest {
  std::string name;
  std::string for_servers = {};
  std::string for_maelstrom = {};
};

/// Returns all tests of the table.
std::vector<ListedTest> listed_tests();

/// The test of this name, or a run of the search. Throws InputError if the program has no such test. If only
/// the standard suite has it, its times are not yet fitted to the program.
Test test_named(std::string_view name, ProgramUnderTest program, std::uint64_t seed);

/// Returns the row with this name. Throws InputError if there is none.
Test test_among(const std::vector<Test>& tests, std::string_view name);

}  // namespace hearsay::search
