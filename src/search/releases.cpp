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

bool installs(const testgen::TestStep& step) { return step.traits().command != nullptr; }

/// Makes the first `count` nodes start with the old release.
void begin_old(testgen::TestCase& test, NodeId count, const ProgramUnderTest& program) {
  const scenario::Table group =
      scenario::parse_toml(fmt::format("nodes = \"0..{}\"\n{}", count - 1, command_key(program.from)), "");
  if (count > 0) test.set("nodes", "group", scenario::Array{{{}, group}});
}

/// Adds a rolling upgrade, or a rollback if `back` is set. Each node has an equal share of `length`, and is
/// down for a fifth of that share.
void roll(testgen::TestCase& test, const ProgramUnderTest& program, bool back, Duration at, Duration length,
          bool is_graceful) {
  const Duration fifth = std::max<Duration>(length / test.nodes / 5 / kMillisecond, 1) * kMillisecond;
  if (!back) begin_old(test, test.nodes, program);
  test.steps.push_back(testgen::step_of(back ? "rollback" : "upgrade", "upgrade",
                                        command_key(back ? program.from : program.command) +
                                            (is_graceful ? "\nby = \"stop\"\nwait = \"ready\"" : ""),
                                        at));
  test.steps.back().set_length(fifth).set("gap", 4 * fifth);
}

/// Returns a test with a rolling upgrade or rollback, throughout which clients write.
Test rolling(const char* name, const char* about, testgen::TestCase test, const ProgramUnderTest& program,
             bool back, bool is_graceful) {
  const Duration turn = program.profile().scale().turn;
  roll(test, program, back, turn / 2, turn * test.nodes, is_graceful);
  if (test.versions > 0)
    test.interval = turn * test.nodes / static_cast<Duration>(test.versions) / kMillisecond * kMillisecond;
  return {name, about, std::move(test)};
}

}  // namespace

void add_both_releases(std::vector<Test>& tests, const ProgramUnderTest& program) {
  const testgen::TestCase fault_free = tests.front().test;
  std::vector<Test> own = {
      {std::string(kOldAndNew), "No faults.", fault_free},
      rolling("upgrade", "One node after the other gets the new release.", fault_free, program, false, false),
      rolling("graceful upgrade",
              "One node after the other is asked to leave, and gets the new release. The next one waits "
              "until it is ready.",
              fault_free, program, false, true),
      rolling("rollback", "One node after the other gets the old release back.", fault_free, program, true,
              false)};
  for (Test& test : own) test.is_early = true;
  tests.insert_range(tests.begin() + 1, own);
  for (Test& test : std::span(tests).subspan(1))
    if (test.name == kMixed) {
      roll(test.test, program, false, program.profile().scale().turn / 10, test.busy_until(), false);
    } else if (std::ranges::none_of(test.test.steps, installs)) {
      begin_old(test.test, std::max<NodeId>(test.test.nodes / 2, 1), program);
      test.about += " The first nodes run the old release.";
    }
}

void mix_releases(Test& entry, const ProgramUnderTest& program) {
  entry.has_two_releases = true;
  testgen::TestCase& test = entry.test;
  const faults::RandomSource random(RandomKey(test.seed, "releases"));
  if (random.one_in(2, "stays") || entry.has_late_nodes())
    return begin_old(test,
                     random.one_of<NodeId>("old", {1, std::max<NodeId>(test.nodes / 2, 1), test.nodes - 1}),
                     program);
  const Duration busy = std::max(entry.busy_until(), program.profile().scale().turn * test.nodes / 2);
  roll(test, program, random.one_in(3, "back"), random.time("at", kMillisecond, busy / 4),
       random.time("length", busy / 2, busy), random.one_in(2, "graceful"));
}

std::string how_each_does_alone(runner::Runner& runner, const ProgramUnderTest& program, const Test& failed) {
  const auto does = [&](const std::string& command) -> std::string {
    Test alone = failed;
    // To test the old release alone, put all nodes in a `[[nodes.group]]` with the old command. Replacing the
    // command in `[nodes]` instead would be an error if the description has values that only the new command
    // uses.
    alone.test.erase("nodes", "group");
    if (command != program.command) begin_old(alone.test, alone.test.nodes, program);
    for (testgen::TestStep& step : alone.test.steps)
      if (installs(step)) step.set("command", command);
    // Use a fresh `Confirmer`, since what the search has learned about the mixed cluster does not apply.
    const std::optional<Confirmation> run = Confirmer(runner, program, runner::nobody(), false).test(alone);
    if (run && run->result.fails()) return "fails";
    return run && run->result.is_evaluated() ? "passes" : "has no verdict";
  };
  const std::string before = does(program.from);
  const std::string after = does(program.command);
  if (before != after) return fmt::format("alone, the old release {}, and the new one {}", before, after);
  return (before == "passes" ? std::string(kEachPasses) : fmt::format("each release {} alone", before)) +
         (std::ranges::any_of(failed.test.steps, installs) ? ", with the same restarts" : "");
}

}  // namespace hearsay::search
