#include "search/releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "scenario/toml.hpp"
#include "scenario/written.hpp"
#include "search/confirm.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {
namespace {

std::string command_key(const std::string& command) { return "command = " + scenario::toml_string(command); }

bool installs(const testgen::Step& step) { return step.has("command"); }

/// The first `count` nodes begin with the old release.
void begin_old(testgen::TestCase& test, NodeId count, const Subject& subject) {
  const scenario::Table group =
      scenario::parse_toml(fmt::format("nodes = \"0..{}\"\n{}", count - 1, command_key(subject.from)), "");
  if (count > 0) test.set("nodes", "group", scenario::Array{{{}, group}});
}

/// Each node has an equal share of `length`, and is down for a fifth of it.
void roll(testgen::TestCase& test, const Subject& subject, bool back, Duration at, Duration length,
          bool is_graceful) {
  const Duration fifth = std::max<Duration>(length / test.nodes / 5 / kMillisecond, 1) * kMillisecond;
  if (!back) begin_old(test, test.nodes, subject);
  test.steps.push_back(testgen::step_of(back ? "rollback" : "upgrade", "upgrade",
                                        command_key(back ? subject.from : subject.command) +
                                            (is_graceful ? "\nby = \"stop\"\nwait = \"ready\"" : ""),
                                        at));
  test.steps.back().set_length(fifth).set("gap", 4 * fifth);
}

/// Clients write during the whole upgrade.
Test rolling(const char* name, const char* about, testgen::TestCase test, const Subject& subject, bool back,
             bool is_graceful) {
  const Duration turn = subject.profile().scale().turn;
  roll(test, subject, back, turn / 2, turn * test.nodes, is_graceful);
  if (test.versions > 0)
    test.interval = turn * test.nodes / static_cast<Duration>(test.versions) / kMillisecond * kMillisecond;
  return {name, about, std::move(test)};
}

}  // namespace

void add_both_releases(std::vector<Test>& rows, const Subject& subject) {
  const testgen::TestCase calm = rows.front().test;
  std::vector<Test> own = {
      {std::string(kOldAndNew), "No faults.", calm},
      rolling("upgrade", "One node after the other gets the new release.", calm, subject, false, false),
      rolling("graceful upgrade",
              "One node after the other is asked to leave, and gets the new release. The next one waits "
              "until it is ready.",
              calm, subject, false, true),
      rolling("rollback", "One node after the other gets the old release back.", calm, subject, true, false)};
  for (Test& row : own) row.is_early = true;
  rows.insert(rows.begin() + 1, own.begin(), own.end());
  for (Test& row : std::span(rows).subspan(1))
    if (row.name == kMixed) {
      roll(row.test, subject, false, subject.profile().scale().turn / 10, row.busy_until(), false);
    } else if (std::ranges::none_of(row.test.steps, installs)) {
      begin_old(row.test, std::max<NodeId>(row.test.nodes / 2, 1), subject);
      row.about += " The first nodes run the old release.";
    }
}

void mix_releases(Test& row, const Subject& subject) {
  row.has_two_releases = true;
  testgen::TestCase& test = row.test;
  const faults::Draw draw(Key(test.seed, "releases"));
  if (draw.one_in(2, "stays") || row.has_late_nodes())
    return begin_old(
        test, draw.one_of<NodeId>("old", {1, std::max<NodeId>(test.nodes / 2, 1), test.nodes - 1}), subject);
  const Duration busy = std::max(row.busy_until(), subject.profile().scale().turn * test.nodes / 2);
  roll(test, subject, draw.one_in(3, "back"), draw.time("at", kMillisecond, busy / 4),
       draw.time("length", busy / 2, busy), draw.one_in(2, "graceful"));
}

std::string how_each_does_alone(runner::Runner& runner, const Subject& subject, const Test& failed) {
  const auto does = [&](const std::string& command) -> std::string {
    Test alone = failed;
    // The command of [nodes] stays, since values that only it uses would be errors without it.
    alone.test.erase("nodes", "group");
    if (command != subject.command) begin_old(alone.test, alone.test.nodes, subject);
    for (testgen::Step& step : alone.test.steps)
      if (installs(step)) step.set("command", command);
    // The lessons of the mixed cluster do not apply.
    const std::optional<Confirmed> run =
        Confirmer(runner, subject, runner::nobody(), false).test(alone, Purpose::one_release);
    if (run && run->result.fails()) return "fails";
    return run && run->result.is_judged() ? "passes" : "has no verdict";
  };
  const std::string before = does(subject.from);
  const std::string after = does(subject.command);
  if (before != after) return fmt::format("alone, the old release {}, and the new one {}", before, after);
  return (before == "passes" ? std::string(kEachPasses) : fmt::format("each release {} alone", before)) +
         (std::ranges::any_of(failed.test.steps, installs) ? ", with the same restarts" : "");
}

}  // namespace hearsay::search
