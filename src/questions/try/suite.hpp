#pragma once

// The tests with which `hearsay try` begins. Each shows one thing that goes wrong in networks.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/test_case.hpp"

namespace hearsay::questions {

/// From the easiest to the hardest. The first has no fault.
std::vector<TestCase> fixed_tests(const Subject& subject, std::uint64_t seed);

/// The names of the fixed tests of all programs, and that of the search.
std::vector<std::string> test_names();

/// The fixed test of this name, or the run of the search with this seed. Throws InputError if the subject has
/// no such test.
TestCase test_named(std::string_view name, Subject subject, std::uint64_t seed);

}  // namespace hearsay::questions
