#include "questions/try/releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/units.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/suite.hpp"
#include "questions/try/waiting.hpp"

namespace hearsay::questions {
namespace {

constexpr const char* kRollback = "rollback";

/// Each node has an equal share of `length`, and is down for a fifth of it.
void roll(TestCase& test, bool back, Duration at, Duration length, bool is_graceful = false) {
  const auto keys = [is_graceful](NodeId nodes, Duration all) {
    const Duration fifth = std::max<Duration>(all / nodes / 5 / kMillisecond, 1) * kMillisecond;
    return fmt::format("restart_after = \"{}\"\ngap = \"{}\"{}", format_duration(fifth),
                       format_duration(4 * fifth), is_graceful ? "\nby = \"stop\"\nwait = \"ready\"" : "");
  };
  test.old = back ? TestCase::Old::none : TestCase::Old::all;
  test.faults.push_back(
      {back ? kRollback : "upgrade", "upgrade", back ? "a rollback" : "an upgrade", keys, at, length});
  test.faults.back().installs =
      back ? PlannedFault::Installs::old_release : PlannedFault::Installs::new_release;
}

/// Clients write during the whole upgrade.
TestCase rolling(TestCase row, const Subject& subject, bool back, bool is_graceful = false) {
  const Duration length = subject.profile->turn * row.nodes;
  roll(row, back, subject.profile->turn / 2, length, is_graceful);
  if (row.versions > 0)
    row.interval = length / static_cast<Duration>(row.versions) / kMillisecond * kMillisecond;
  return row;
}

TestCase renamed(TestCase row, std::string name, std::string about) {
  row.name = std::move(name);
  row.about = std::move(about);
  return row;
}

}  // namespace

std::vector<TestCase> with_both_releases(std::vector<TestCase> rows, const Subject& subject) {
  const TestCase calm = rows.front();
  const std::array<TestCase, kRowsOfReleases> added = {
      renamed(calm, "old and new", "Nothing is wrong."),
      renamed(rolling(calm, subject, false), "upgrade", "One node after the other gets the new release."),
      renamed(rolling(calm, subject, false, true), "graceful upgrade",
              "The same, but each node is asked to leave, and the next waits until it is ready."),
      renamed(rolling(calm, subject, true), kRollback,
              "One node after the other gets the old release back.")};
  rows.insert(rows.begin() + 1, added.begin(), added.end());
  for (auto row = rows.begin() + 1; row != rows.end(); ++row) {
    if (row->name == kMixed) {
      roll(*row, false, subject.profile->turn / 10, busy_until(*row));
    } else if (!row->rolls()) {
      row->old = TestCase::Old::half;
      row->about += " The first nodes run the old release.";
    }
  }
  return rows;
}

void mix_releases(TestCase& test, const Subject& subject) {
  using Old = TestCase::Old;
  const faults::Draw draw(Key(test.seed, "releases"));
  test.old = draw.one_of("old", {Old::one, Old::half, Old::all_but_one});
  if (draw.one_in(2, "stays") || test.may_not_apply) return;
  const Duration busy = std::max(busy_until(test), subject.profile->turn * test.nodes / 2);
  roll(test, draw.one_in(3, "back"), draw.time("at", kMillisecond, busy / 4),
       draw.time("length", busy / 2, busy), draw.one_in(2, "graceful"));
}

std::string how_each_does_alone(runner::Runner& runner, const Subject& subject, const TestCase& failed) {
  constexpr std::uint64_t kWorkToWaitAlone = 20'000;
  const auto does = [&](const std::string& command) -> std::string {
    Subject alone = subject;
    alone.command = alone.from = command;
    runner::Watch watch;
    const runner::Runs run = runner.run({scenario_of(failed, alone)}, watch);
    const measure::Outcome* const outcome = runner::outcome_unless_refused(run);
    if (outcome == nullptr) return "has no verdict";
    const TestResult result(failed, alone, *outcome);
    if (!result.fails()) return result.is_judged() ? "passes" : "has no verdict";
    const bool is_slow = !outcome->lag && wait_longer(runner, alone, failed, result, kWorkToWaitAlone).end ==
                                              Waited::End::agrees;
    return is_slow ? "passes" : "fails";
  };
  const std::string before = does(subject.from);
  const std::string after = does(subject.command);
  if (before != after) return fmt::format("alone, the old release {}, and the new one {}", before, after);
  const std::string both =
      before == "passes" ? std::string(kEachPasses) : fmt::format("each release {} alone", before);
  return fmt::format("{}{}", both, failed.rolls() ? ", with the same restarts" : "");
}

}  // namespace hearsay::questions
