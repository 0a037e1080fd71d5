#pragma once

// What `hearsay try NEW --from OLD` adds: clusters of both releases, and rolling upgrades.

#include <string>
#include <string_view>
#include <vector>

#include "runner/runner.hpp"
#include "search/suite/test.hpp"

namespace hearsay::search {

inline constexpr std::string_view kOldAndNew = "old and new";

/// Turns the fixed rows for one release into those for two. The first keeps only the new release.
void add_both_releases(std::vector<Test>& tests, const ProgramUnderTest& program);

/// Gives a run of the search some old nodes, an upgrade or a rollback. Its seed decides.
void mix_releases(Test& test, const ProgramUnderTest& program);

inline constexpr std::string_view kEachPasses = "each release passes alone";

/// Runs a failed row with each release alone, where an upgrade only restarts the nodes. Says which of
/// them pass, as a part of a sentence.
std::string how_each_does_alone(runner::Runner& runner, const ProgramUnderTest& program, const Test& failed);

}  // namespace hearsay::search
