// What nodes serve, where versions carry entries.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>

#include "tests/engine/virtual_world.hpp"
#include "tests/support/build.hpp"

namespace hearsay::engine {
namespace {

using Values = std::map<std::string, std::string>;

Values served_by(VirtualWorld& world, NodeId node) {
  const metrics::CommitCounter& ledger = world.engine().commit_counter();
  return ledger.state().values(node, ledger.holds_function());
}

// All send to all, 1 and 2 seconds after they learned. Node 0 writes the same key at 1, 2 and 3 s.
constexpr const char* kThreeWrites = R"(
cluster.nodes = 3
gossip = { fanout = 3, rounds = 2, interval = "1s" }
publish = { versions = 3, interval = "1s", entries = 1, keys = 1, writers = 0, deadline = "10s" }
)";

std::string cut_off(const std::string& until) {
  return std::string(kThreeWrites) + R"([[fault]]
name = "cut"
kind = "partition"
between = [2, "*"]
at = "2500ms"
until = ")" +
         until + "\"\n";
}

// Node 2 misses version 2, which is sent at 3 and 4 s. Version 3 reaches it at 5 s and stands for both.
TEST(State, AVersionIsCommittedOnceEachNodeHoldsItOrWhatOverwroteIt) {
  VirtualWorld world(cut_off("4500ms"));
  const metrics::Outcome outcome = world.run();
  ASSERT_EQ(outcome.versions.size(), 3U);
  EXPECT_EQ(outcome.versions[1].committed, 5 * kSecond + kMillisecond);
  EXPECT_EQ(outcome.versions[1].overtaken, 1U);
  EXPECT_EQ(metrics::summarize(outcome).overtaken, 1U);
  EXPECT_EQ(metrics::summarize(outcome).committed, 3U);
}

// Until 5 s, node 2 serves version 1, from 2.001 s on, although it was overwritten at 2 s. Node 1 is never
// more than 1 s behind. Old values were served for 0, 0, 1, 1 and 3 s.
TEST(State, StalenessIsHowLongAnOverwrittenValueWasServed) {
  VirtualWorld world(cut_off("4500ms"));
  const metrics::ServedValues served = world.run().served.value();
  EXPECT_EQ(served.staleness.max, 3 * kSecond);
  EXPECT_EQ(served.staleness.p50, kSecond);
  EXPECT_TRUE(served.apart.empty());
}

TEST(State, ANodeThatIsDownOrPausedServesNothing) {
  for (const char* const off :
       {"kind = \"kill\"\nstate = \"keep\"\nrestart_after = \"1s\"", "kind = \"pause\"\nfor = \"1s\""}) {
    VirtualWorld world(cut_off("4500ms") + "[[fault]]\nname = \"off\"\nnodes = 2\nat = \"3s\"\n" + off);
    EXPECT_EQ(world.run().served->staleness.max, 2 * kSecond) << off;
  }
}

// Node 2 never hears of the key. Node 1 is never more than 1 s behind.
TEST(State, ANodeWithoutAValueServesNoOldOne) {
  VirtualWorld world(std::string(kThreeWrites) + R"([[fault]]
name = "cut"
kind = "partition"
between = [2, "*"]
until = "1h"
)");
  const metrics::ServedValues served = world.run().served.value();
  EXPECT_EQ(served.staleness.max, kSecond);
  ASSERT_EQ(served.apart.size(), 1U);
  EXPECT_EQ(served.apart[0].behind, std::vector<NodeId>{2});
}

// Node 2 serves version 1 from 2.001 s until it dies.
TEST(State, ValuesThatWereOldWhenTheirNodeWentDownCount) {
  for (const char* const state : {"keep", "wipe"}) {
    VirtualWorld world(cut_off("1h") + R"([[fault]]
name = "off"
kind = "kill"
nodes = 2
at = "8s"
state = ")" + state + "\"\n");
    const metrics::ServedValues served = world.run().served.value();
    EXPECT_EQ(served.staleness.max, 8 * kSecond - 2 * kSecond - kMillisecond) << state;
    EXPECT_TRUE(served.apart.empty());
  }
}

// Node 2 comes back with version 1, long after the others agreed on version 3, and no node tells it.
TEST(State, ConvergenceIsJudgedOnceNodesAreBack) {
  VirtualWorld world(std::string(kThreeWrites) + R"([[fault]]
name = "off"
kind = "kill"
nodes = 2
state = "keep"
at = "2500ms"
restart_after = "7s"
[[expect]]
that = "converged"
)");
  EXPECT_EQ(world.run().served->apart.size(), 1U);
}

TEST(State, AnInterruptedRunDoesNotForgetWhoServesOldValues) {
  VirtualWorld world(cut_off("1h"));
  world.pass(8 * kSecond);
  EXPECT_EQ(world.interrupt().served->staleness.max, kNever);
}

TEST(State, NodesThatServeOldValuesAtTheEndAreNamed) {
  VirtualWorld world(cut_off("1h"));
  const metrics::Outcome outcome = world.run();
  ASSERT_EQ(outcome.served->apart.size(), 1U);
  const metrics::DivergentKey& apart = outcome.served->apart[0];
  EXPECT_EQ(apart.key, "key1");
  EXPECT_EQ(apart.behind, std::vector<NodeId>{2});
  EXPECT_EQ(apart.since, 2 * kSecond);
  EXPECT_EQ(apart.newest, 3);
  EXPECT_EQ(outcome.served->staleness.max, kNever);
  EXPECT_EQ(metrics::summarize(outcome).lost, 2U);
}

// The clock of node 0 is ahead. So its first write wins against a later write of node 1, which did not know
// the first one.
TEST(State, ASkewedClockMakesOldWritesWin) {
  VirtualWorld world(R"(
cluster.nodes = 2
gossip = { protocol = "anti-entropy", interval = "1m" }
publish = { versions = 1, interval = "10h", entries = 1 }
[[fault]]
name = "ahead"
kind = "skew"
nodes = 0
factor = 10
)",
                     true);
  world.pass(kSecond);
  world.engine().write_outside(world.now(), 0, {"mode", "old"});
  world.pass(2 * kSecond);
  world.engine().write_outside(world.now(), 1, {"mode", "new"});
  world.pass(kHour);
  for (const NodeId node : {0U, 1U}) EXPECT_EQ(served_by(world, node), (Values{{"mode", "old"}}));
  EXPECT_EQ(world.interrupt().served->beaten, 1U);
}

// But a node that has seen a write never loses against it, however slow its own clock is.
TEST(State, AWriterThatKnowsAValueOverwritesIt) {
  VirtualWorld world(R"(
cluster.nodes = 2
gossip = { protocol = "anti-entropy", interval = "1s" }
publish = { versions = 1, interval = "10h", entries = 1 }
[[fault]]
name = "behind"
kind = "skew"
nodes = 1
factor = 0.01
)",
                     true);
  world.pass(kMinute);
  world.engine().write_outside(world.now(), 0, {"mode", "old"});
  world.pass(10 * kMinute);
  world.engine().write_outside(world.now(), 1, {"mode", "new"});
  world.pass(kHour);
  for (const NodeId node : {0U, 1U}) EXPECT_EQ(served_by(world, node), (Values{{"mode", "new"}}));
}

TEST(State, AVersionThatNobodyCanWriteNeverEnters) {
  VirtualWorld world(std::string(kThreeWrites) + R"([[fault]]
name = "off"
kind = "kill"
nodes = 0
at = "1500ms"
restart_after = "1s"
)");
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(metrics::summarize(outcome).never_entered, 1U);
  EXPECT_TRUE(outcome.versions[1].never_entered());
}

/// Writes scenarios in which several nodes write the same keys, while faults of all kinds are open. All have
/// healed after 30 seconds.
class Historian {
 public:
  explicit Historian(std::uint64_t number) : random_(number), nodes_(below(8) + 2) {}

  std::string write() {
    const char* const protocols[] = {"protocol = \"push-pull\"", "protocol = \"swim\"",
                                     "protocol = \"anti-entropy\"",
                                     "protocol = \"anti-entropy\"\ndirection = \"push\"",
                                     "protocol = \"anti-entropy\"\ndirection = \"pull\""};
    const int keys = below(4) + 1;
    std::string text = fmt::format(
        "seed = {}\ncluster.nodes = {}\ncluster.commit = \"alive\"\n[gossip]\n{}\nfanout = 1\n[publish]\n"
        "versions = {}\ninterval = \"{}ms\"\ndeadline = \"600s\"\nkeys = {}\nentries = {}\n"
        "[[expect]]\nthat = \"converged\"\n",
        random_() % 1'000'000, nodes_, protocols[below(std::ssize(protocols))], below(25) + 1,
        below(2) * below(1000), keys, below(keys) + 1);
    for (int fault = below(5); fault > 0; --fault) text += write_fault(fault);
    return text;
  }

 private:
  int below(int limit) { return static_cast<int>(random_() % static_cast<std::uint64_t>(limit)); }

  std::string write_fault(int number) {
    static const char* const kinds[] = {"drop\"\nprobability = 0.5",
                                        "delay\"\ndelay = \"0s..4s\"",
                                        "duplicate\"\nprobability = 0.5",
                                        "corrupt\"\nprobability = 0.5",
                                        "reset\"\nprobability = 0.5",
                                        "burst\"\nprobability = 0.4\nburst_length = 3",
                                        "reorder\"\nprobability = 0.5\nbehind = 2",
                                        "throttle\"\nrate = \"5/s\"",
                                        "stale\"\nprobability = 0.5",
                                        "partition\"",
                                        "kill\"\nstate = \"wipe\"\nrestart_after = \"3s\"",
                                        "kill\"\nrestart_after = \"5s\"",
                                        "churn\"\nrate = \"1/s\"\nstate = \"wipe\"\nrestart_after = \"2s\"",
                                        "pause\"",
                                        "slow\"\ndelay = \"2s\"",
                                        "skew\"\nfactor = 50",
                                        "skew\"\nfactor = 0.1"};
    const std::string kind = kinds[below(std::size(kinds))];
    std::string text =
        fmt::format("[[fault]]\nname = \"{}\"\nkind = \"{}\nat = \"{}ms\"\n", number, kind, below(12'000));
    if (!kind.starts_with("kill")) text += fmt::format("for = \"{}ms\"\n", below(10'000) + 1);
    if (kind == "partition\"")
      text += fmt::format("between = [{{ count = {} }}, \"*\"]\n", below(nodes_ - 1) + 1);
    for (const char* const of_nodes : {"kill", "churn", "pause", "slow", "skew"})
      if (kind.starts_with(of_nodes)) text += fmt::format("nodes = {{ count = {} }}\n", below(nodes_) + 1);
    return text;
  }

  std::mt19937_64 random_;
  int nodes_;
};

/// The expected state: for each key, the last write of all versions that some node holds.
Values fold(const metrics::CommitCounter& ledger) {
  std::map<std::string, std::pair<Stamp, std::optional<std::string>>> last;
  for (VersionIndex version = 0; version < ledger.count_opened(); ++version) {
    const auto& write = ledger.record(version).write;
    if (write == nullptr || ledger.holders(version) == 0) continue;
    for (const Entry& entry : write->entries)
      last[entry.key] = std::max(last[entry.key], std::pair(write->stamp, entry.value));
  }
  Values values;
  for (const auto& [key, written] : last)
    if (written.second) values[key] = *written.second;
  return values;
}

// In 10,000 histories, no write that survived the faults is missing, and no deleted key comes back.
TEST(State, AllNodesEndWithWhatAPlainFoldOverTheWritesGives) {
  const std::uint64_t histories = testing::kSlowBuild ? 200 : 1'500;
  for (std::uint64_t number = 0; number < histories && !HasFailure(); ++number) {
    const std::string history = Historian(number).write();
    VirtualWorld world(history);
    world.pass(30 * kSecond);
    const Values expected = fold(world.engine().commit_counter());
    const metrics::Outcome outcome = world.run();
    for (NodeId node = 0; node < outcome.nodes; ++node)
      EXPECT_EQ(served_by(world, node), expected) << "history " << number << ", node " << node << '\n'
                                                  << history;
    EXPECT_TRUE(outcome.served->apart.empty());
  }
}

}  // namespace
}  // namespace hearsay::engine
