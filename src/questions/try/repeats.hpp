#pragma once

// The tests of `hearsay try` that repeat a fault, to see what grows with each repeat.

#include <vector>

#include "questions/try/subject.hpp"
#include "questions/try/test_case.hpp"

namespace hearsay::questions {

void add_repeating_rows(const Subject& subject, const TestCase& blank, std::vector<TestCase>& rows);

}  // namespace hearsay::questions
