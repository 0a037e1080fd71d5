// The table of tests in which nodes go down: which nodes, how, when, for how long, and what follows.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "scenario/groups.hpp"
#include "search/suite/simple_tests.hpp"
#include "testgen/deaths.hpp"

namespace hearsay::search {
namespace {

/// The time of a late outage. If a restart resets a node's counters, such as its heartbeat, they cannot reach
/// their old values again in the rest of the test.
constexpr Duration kLate = 30 * kSecond + 100 * kMillisecond;

/// Which nodes go down. `second` applies only if nodes have roles, and then usually has a different role than
/// `last`. A node is "killable" if its permanent death leaves a live node in each group that others depend on
/// (see `killable_among`).
enum class Who : std::uint8_t {
  first,
  second,
  last,
  last_two,
  seeds,
  primary,
  any_killable,
  last_killable,
  killable_before_last
};

/// What the cluster's last member does after the selected node has died, and before the peers detect that.
enum class Then : std::uint8_t { nothing, joins, restarts };

/// How the node comes back: unchanged, at a new address, or with an empty data directory. In the last two
/// cases it may never rejoin, so these tests are expensive: that costs the whole recovery period and a second
/// run.
enum class Back : std::uint8_t { as_before, moved, emptied };

struct OutageTest {
  std::string_view name;
  const char* step;
  std::string_view kind;
  Who who;
  Duration at;
  Duration seconds_down;  // 0 means that the nodes stay down.
  Duration during;        // How long clients write.
  const char* about;
  Then then = Then::nothing;
  Back back = Back::as_before;
};

constexpr auto kOutageTests = std::to_array<OutageTest>({
    {"leave", "leave", "stop", Who::any_killable, kEarly, 0, 30 * kSecond,
     "One node is asked to leave, and stays away."},
    {kDeadMachine, "dead machine", "power-off", Who::last_killable, kEarly, 0, 30 * kSecond,
     "The last machine loses power permanently, and stops responding."},
    {"dead primary", "dead primary", "power-off", Who::primary, kEarly, 0, 30 * kSecond,
     "The primary loses power permanently. A node that an invariant names in \"needs_any\" must take over."},
    {"quick restart", "restart", "kill", Who::last, kEarly, 1, 15 * kSecond,
     "The last node is killed, and is back after {a second}."},
    {"double restart", "restart", "kill", Who::last_two, kEarly, 1, 15 * kSecond,
     "The last two nodes are killed, and are back after {a second}."},
    {kLateRestart, "restart", "kill", Who::last, kLate, 1, 45 * kSecond,
     "The last node is killed after a long uptime, and is back after {a second}."},
    {"seed restart", "restart", "stop", Who::first, kEarly, 10, 30 * kSecond,
     "The bootstrap node is stopped, and restarts with its data directory."},
    {"late stop", "restart", "stop", Who::last, kLate, 1, 45 * kSecond,
     "The last node is stopped after a long uptime, and is back after {a second}."},
    {"seeds down", "outage", "kill", Who::seeds, kEarly, 60, kEarly + 80 * kSecond,
     "All nodes that the others name are killed, and are down for {a minute}."},
    {"seeds stopped", "restart", "stop", Who::seeds, kEarly, 20, 45 * kSecond,
     "All nodes that the others name are stopped, and start again."},
    {"death and join", "death", "kill", Who::killable_before_last, kLate, 0, 50 * kSecond,
     "A node is killed permanently. The last one joins before the others have detected that.", Then::joins},
    {"death and kill", "death", "kill", Who::killable_before_last, kLate, 0, 50 * kSecond,
     "A node is killed permanently. The last one restarts before the others have detected that.",
     Then::restarts},
    {"new address", "move", "kill", Who::last, kEarly, 2, 15 * kSecond,
     "The last node is killed, and comes back at another address.", Then::nothing, Back::moved},
    {"empty folder", "replace", "power-off", Who::last, kEarly, 2, 15 * kSecond,
     "The last machine loses power, and comes back with an empty data directory.", Then::nothing,
     Back::emptied},
    {"empty founder", "replace", "power-off", Who::second, kEarly, 2, 15 * kSecond,
     "The second machine loses power, and comes back with an empty data directory.", Then::nothing,
     Back::emptied},
});

struct OutageTests {
  const ProgramUnderTest& program;
  const testgen::TestCase& blank;
  const std::vector<NodeId>& members;

  NodeId any_killable() const {
    const std::vector<NodeId> all = killable_among(members, program, blank.nodes);
    const bool spares_first =
        scenario::depends_on_first_node(program.file.programs) && all.front() == 0 && all.size() > 1;
    return all[faults::RandomSource(RandomKey(blank.seed, "changes"))
                   .number("victim", spares_first ? 1 : 0, all.size() - 1)];
  }

  /// Returns the primary, if there is one. An invariant with `needs_any` must hold while any of the nodes
  /// named there is up. The primary is the first node that such an invariant does not need, so the invariant
  /// must survive its death.
  std::vector<NodeId> primary() const {
    for (const auto& [name, invariant] : program.server().value().invariants)
      for (const NodeId node : scenario::targets_among(program.file.programs, blank.nodes))
        if (invariant.needs_any && !scenario::selects(*invariant.needs_any, node) &&
            !(invariant.needs_all && scenario::selects(*invariant.needs_all, node)) &&
            cluster_of(scenario::server_of(program.file.programs, node)).empty())
          return {node};
    return {};
  }

  /// Returns the nodes that `who` selects, or none if the cluster is too small. A majority must stay up
  /// during a death and the step that follows it.
  std::vector<NodeId> nodes_of(Who who) const {
    using Nodes = std::vector<NodeId>;
    switch (who) {
      case Who::first:
        return {std::min(scenario::targets_among(program.file.programs, blank.nodes).front(),
                         program.seeds.empty() ? blank.nodes : program.seeds.front())};
      case Who::second:
        return members.size() > 2 && !program.server().value().roles.empty() ? Nodes{members[1]} : Nodes();
      case Who::last:
        return members.size() > 1 ? Nodes{members.back()} : Nodes();
      case Who::last_two:
        return members.size() > 2 ? Nodes(members.end() - 2, members.end()) : Nodes();
      case Who::seeds:
        return std::ranges::includes(program.seeds, members) ? Nodes() : program.seeds;
      case Who::primary:
        return primary();
      case Who::any_killable:
        return {any_killable()};
      case Who::last_killable:
        return {killable_among(members, program, blank.nodes).back()};
      case Who::killable_before_last:
        break;
    }
    if (members.size() < 4) return {};
    return {killable_among({members.begin() + 1, members.end() - 1}, program, blank.nodes).back()};
  }

  bool fits(const OutageTest& test) const {
    const bool needs_join = test.then == Then::joins || test.back == Back::emptied;
    return !nodes_of(test.who).empty() && blank.nodes > (test.back == Back::as_before ? 1U : 2U) &&
           (test.back != Back::moved ||
            scenario::has_spare_addresses(program.file.programs, program.file.cluster.nodes)) &&
           (!needs_join || faults::GeneratorContext{program.file.programs, blank.nodes, 0, 0}.can_join());
  }

  /// Returns the outage, and the join or restart that follows it, if any. The time of that second step is
  /// provisional: `FixedTests::aim` moves it once the failure detection time is known.
  std::vector<testgen::TestStep> steps_of(const OutageTest& test) const {
    const std::string keys = fmt::format(
        "nodes = [{}]\nstate = \"{}\"\n{}", fmt::join(nodes_of(test.who), ", "),
        test.back == Back::emptied ? "wipe" : "keep", test.back == Back::moved ? "address = \"new\"" : "");
    std::vector steps = {
        testgen::step_of(test.step, test.kind, keys, test.at,
                         test.seconds_down == 0 ? std::nullopt : std::optional(test.seconds_down * kSecond))};
    const std::string last = fmt::format("nodes = {}\n", members.back());
    const Duration soon = test.at + 3 * kSecond;
    if (test.then == Then::joins) steps.push_back(testgen::step_of("join", "join", last, soon));
    if (test.then == Then::restarts)
      steps.push_back(testgen::step_of("restart", "kill", last + "state = \"keep\"", soon, kSecond / 10));
    return steps;
  }

  /// Builds the test. A late restart gets more writes, since with `durable = false` only those after the
  /// restart are checked.
  Test build_test(const OutageTest& test) const {
    Test entry = server_test(program, blank, test.name, test.about, test.during, steps_of(test),
                             test.at == kLate && test.seconds_down > 0 ? 60 : 20);
    // Run for long, since nodes may forget a dead peer after a minute or two, and then learn of it again from
    // each other.
    if (test.name == kDeadMachine && program.has_members()) entry.test.length = 5 * kMinute;
    entry.may_not_apply = true;
    entry.is_expensive_test = test.back != Back::as_before;
    entry.races_detection = test.then != Then::nothing;
    return entry;
  }
};

}  // namespace

std::vector<NodeId> killable_among(const std::vector<NodeId>& nodes,
                                   const ProgramUnderTest& program_under_test, NodeId size) {
  std::vector<NodeId> some = nodes;
  std::erase_if(some, [&](NodeId node) {
    return testgen::lost_group(program_under_test.file.programs, size, {node}).has_value();
  });
  return some.empty() ? nodes : some;
}

std::vector<Test> outage_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                               const std::vector<NodeId>& members) {
  const OutageTests table = {program, blank, members};
  std::vector<Test> tests;
  for (const OutageTest& test : kOutageTests)
    if (table.fits(test)) tests.push_back(table.build_test(test));
  return tests;
}

}  // namespace hearsay::search
