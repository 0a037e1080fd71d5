#pragma once

// What `hearsay try NEW --from OLD` adds: clusters of both releases, and rolling upgrades.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/attempt.hpp"
#include "runner/runner.hpp"

namespace hearsay::questions {

/// So many rungs follow the first one that have no fault but the two releases.
inline constexpr std::ptrdiff_t kRungsOfReleases = 3;

/// The ladder for two releases, from that for one. Its first rung has only the new release.
std::vector<Attempt> with_both_releases(std::vector<Attempt> rungs, const Subject& subject);

/// Gives a run of the search some old nodes, an upgrade or a rollback. Its seed decides.
void mix_releases(Attempt& attempt, const Subject& subject);

inline constexpr std::string_view kEachPasses = "each release passes alone";

/// Runs a failed attempt with each release alone, where an upgrade only restarts the nodes. Says which of
/// them pass, as a part of a sentence.
std::string how_each_does_alone(runner::Runner& runner, const Subject& subject, const Attempt& failed);

}  // namespace hearsay::questions
