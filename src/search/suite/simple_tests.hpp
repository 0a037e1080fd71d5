#pragma once

// The simple tests of servers that take nodes down, or tell them actions. Each is a line of a table. On
// servers that nobody has tested before, such tests find most failures.

#include <vector>

#include "search/suite/test.hpp"

namespace hearsay::search {

/// Most changes of a cluster come at this time, which lies between two writes.
inline constexpr Duration kEarly = 5 * kSecond + 100 * kMillisecond;

/// Returns a test in which clients spread so many writes over `during`.
Test server_test(const ProgramUnderTest& program, const testgen::TestCase& blank, std::string_view name,
                 const char* about, Duration during, std::vector<testgen::TestStep> steps, Duration writes);

/// Returns those of these nodes that may die for good. If none may, it returns all, and the test does not
/// apply.
std::vector<NodeId> mortal_among(const std::vector<NodeId>& nodes, const ProgramUnderTest& program,
                                 NodeId size);

/// Each returns the tests of its table that fit the server.
std::vector<Test> outage_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                               const std::vector<NodeId>& members);
std::vector<Test> action_tests(const ProgramUnderTest& program, const testgen::TestCase& blank);

/// Returns the tests that need one mechanism of gossip. Those that do not fit the server say why.
std::vector<Test> mechanism_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                                  const std::vector<NodeId>& members);

}  // namespace hearsay::search
