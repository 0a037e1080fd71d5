#pragma once

// The tests that `hearsay try NEW --from OLD` adds: clusters that mix both releases, and rolling upgrades.

#include <string>
#include <string_view>
#include <vector>

#include "runner/runner.hpp"
#include "search/suite/test.hpp"

namespace hearsay::search {

inline constexpr std::string_view kOldAndNew = "old and new";

/// Adds the upgrade tests, and gives the other fixed tests some old nodes. The first, fault-free test keeps
/// only the new release.
void add_both_releases(std::vector<Test>& tests, const ProgramUnderTest& program);

/// Gives a generated run some old nodes, an upgrade or a rollback, depending on its seed.
void mix_releases(Test& test, const ProgramUnderTest& program);

inline constexpr std::string_view kEachPasses = "each release passes alone";

/// Runs a failed test with each release alone, so that an upgrade only restarts the nodes. Returns a clause
/// that says which releases pass.
std::string how_each_does_alone(runner::Runner& runner, const ProgramUnderTest& program, const Test& failed);

}  // namespace hearsay::search
