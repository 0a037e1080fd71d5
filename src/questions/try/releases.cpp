#include "questions/try/releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/units.hpp"
#include "questions/try/ingredients.hpp"
#include "questions/try/ladder.hpp"
#include "questions/try/patience.hpp"

namespace hearsay::questions {
namespace {

/// Each node has an equal share of `length`, and is down for a fifth of it.
void roll(Attempt& attempt, bool back, Duration at, Duration length) {
  const auto keys = [](NodeId nodes, Duration all) {
    const Duration fifth = std::max<Duration>(all / nodes / 5 / kMillisecond, 1) * kMillisecond;
    return fmt::format("restart_after = \"{}\"\ngap = \"{}\"", format_duration(fifth),
                       format_duration(4 * fifth));
  };
  attempt.old = back ? Attempt::Old::none : Attempt::Old::all;
  attempt.faults.push_back(
      {back ? kRollback : "upgrade", "upgrade", back ? "a rollback" : "an upgrade", keys, at, length});
}

/// How long one node's turn takes on the ladder. A server needs some seconds to join again.
Duration turn_of(const Subject& subject) { return subject.server ? 10 * kSecond : kSecond; }

/// Clients write during the whole upgrade.
Attempt rolling(Attempt rung, const Subject& subject, bool back) {
  const Duration length = turn_of(subject) * rung.nodes;
  roll(rung, back, turn_of(subject) / 2, length);
  if (rung.versions > 0)
    rung.interval = length / static_cast<Duration>(rung.versions) / kMillisecond * kMillisecond;
  return rung;
}

Attempt renamed(Attempt rung, std::string name, std::string about) {
  rung.name = std::move(name);
  rung.about = std::move(about);
  return rung;
}

}  // namespace

std::vector<Attempt> with_both_releases(std::vector<Attempt> rungs, const Subject& subject) {
  const Attempt calm = rungs.front();
  const std::array<Attempt, kRungsOfReleases> added = {
      renamed(calm, "old and new", "Nothing is wrong."),
      renamed(rolling(calm, subject, false), "upgrade", "One node after the other gets the new release."),
      renamed(rolling(calm, subject, true), kRollback,
              "One node after the other gets the old release back.")};
  rungs.insert(rungs.begin() + 1, added.begin(), added.end());
  for (auto rung = rungs.begin() + 1; rung != rungs.end(); ++rung) {
    if (rung->name == kMixed) {
      roll(*rung, false, turn_of(subject) / 10, busy_until(*rung));
    } else if (std::ranges::count(rung->faults, "upgrade", &PlannedFault::kind) == 0) {
      rung->old = Attempt::Old::half;
      rung->about += " The first nodes run the old release.";
    }
  }
  return rungs;
}

void mix_releases(Attempt& attempt, const Subject& subject) {
  using Old = Attempt::Old;
  const Draw draw(Key(attempt.seed, "releases"));
  attempt.old = draw.one_of("old", {Old::one, Old::half, Old::all_but_one});
  if (draw.one_in(2, "stays")) return;
  const Duration busy = std::max(busy_until(attempt), turn_of(subject) * attempt.nodes / 2);
  roll(attempt, draw.one_in(3, "back"), draw.time("at", kMillisecond, busy / 4),
       draw.time("length", busy / 2, busy));
}

std::string how_each_does_alone(runner::Runner& runner, const Subject& subject, const Attempt& failed) {
  constexpr std::uint64_t kWorkToWaitAlone = 20'000;
  const auto does = [&](const std::string& command) -> std::string {
    Subject alone = subject;
    alone.command = alone.from = command;
    runner::Watch watch;
    const runner::Runs run = runner.run({scenario_of(failed, alone)}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr || !(is_judged(*outcome) || fails(alone, *outcome))) return "has no verdict";
    if (!fails(alone, *outcome)) return "passes";
    const bool is_slow =
        !outcome->lag &&
        wait_longer(runner, alone, failed, *outcome, kWorkToWaitAlone).end == Waited::End::agrees;
    return is_slow ? "passes" : "fails";
  };
  const std::string before = does(subject.from);
  const std::string after = does(subject.command);
  if (before != after) return fmt::format("alone, the old release {}, and the new one {}", before, after);
  const bool restarts = std::ranges::count(failed.faults, "upgrade", &PlannedFault::kind) > 0;
  const std::string both =
      before == "passes" ? std::string(kEachPasses) : fmt::format("each release {} alone", before);
  return fmt::format("{}{}", both, restarts ? ", with the same restarts" : "");
}

}  // namespace hearsay::questions
