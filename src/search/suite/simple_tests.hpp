#pragma once

// The simple fixed tests for servers, which take nodes down or run operator actions. Most are one line of a
// table. In servers that nobody has tested before, such tests find most failures.

#include <vector>

#include "search/suite/test.hpp"

namespace hearsay::search {

/// The usual start time of an outage or a membership change. It lies between two writes.
inline constexpr Duration kEarly = 5 * kSecond + 100 * kMillisecond;

/// Returns a test with these steps, in which clients spread `writes` writes over `during`.
Test server_test(const ProgramUnderTest& program, const testgen::TestCase& blank, std::string_view name,
                 const char* about, Duration during, std::vector<testgen::TestStep> steps, Duration writes);

/// Returns those of `nodes` that may die permanently without leaving a `[[nodes.group]]` that other nodes
/// depend on with no live node. If none may, it returns all, and list.cpp later marks the test as not
/// applicable.
std::vector<NodeId> killable_among(const std::vector<NodeId>& nodes, const ProgramUnderTest& program,
                                   NodeId size);

/// Each of these two returns those tests from the table in outage_tests.cpp or action_tests.cpp that suit the
/// server.
std::vector<Test> outage_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                               const std::vector<NodeId>& members);
std::vector<Test> action_tests(const ProgramUnderTest& program, const testgen::TestCase& blank);

/// Returns the tests that each need one mechanism of gossip. Those that do not suit the server have `why_not`
/// set.
std::vector<Test> mechanism_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                                  const std::vector<NodeId>& members);

}  // namespace hearsay::search
