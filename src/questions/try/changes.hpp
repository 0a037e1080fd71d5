#pragma once

// The tests of `hearsay try` in which a cluster of servers changes.

#include <cstdint>
#include <string_view>
#include <vector>

#include "faults/drawing.hpp"
#include "questions/try/subject.hpp"
#include "questions/try/test_case.hpp"

namespace hearsay::questions {

inline constexpr std::string_view kLateJoin = "late join";

/// The fixed rows. Clients write during each.
void add_changing_rows(const Subject& subject, std::uint64_t seed, const TestCase& blank,
                       std::vector<TestCase>& rows);

/// The row kLateJoin, if all nodes are told of the late one from the start.
TestCase with_all_listed(TestCase late_join);

/// The changes that the search may draw for this program.
std::vector<std::string_view> changes_for(const Subject& subject);

/// Adds a change to a test that has its nodes, and returns when it is over. No fault lasts longer than
/// `most`.
Duration draw_change(std::string_view name, const Subject& subject, const faults::Draw& draw, Duration most,
                     bool aims_at_timeout, TestCase& test);

}  // namespace hearsay::questions
