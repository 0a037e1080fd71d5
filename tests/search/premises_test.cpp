#include "history/premises.hpp"

#include <gtest/gtest.h>

#include "runner/load.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

/// Node 0 of three voters dies at 2 s. `keys` are those of another fault.
bool waives_failover(const std::string& keys) {
  const scenario::Scenario it = runner::load_text(
      "cluster.nodes = 3\nfault = [{ kind = 'kill', nodes = 0, at = '2s' }, { for = '9s', " + keys +
          " }]\n[nodes]\ncommand = 'it'\nport = 1\ninvariants.leader = { send = '?', match = 'a', "
          "needs_quorum = '*' }",
      "it.toml", {});
  Written run(it);
  run.add(history::NodeChange{2 * kSecond, 0, history::NodeChange::Type::killed, 1, true});
  run.add(history::OpenFaults{3 * kSecond, {2}});
  return history::why_waived(it.programs.server.value().invariants.at("leader"), 1, it, run.history())
      .has_value();
}

TEST(Premises, ADropOnTheLinksOfTheLostVoterWaivesNoFailover) {
  const std::string drop = "kind = 'drop', probability = '100%', ";
  for (const char* links : {"from = 0", "to = 0", "from = 1, to = 0, at = '3s'"})
    EXPECT_FALSE(waives_failover(drop + links)) << links;
  for (const char* links : {"from = 1", "from = '*'", "from = 1, to = 0", "from = { count = 1 }"})
    EXPECT_TRUE(waives_failover(drop + links)) << links;
}

TEST(Premises, APartitionCountsByItsLinks_HoweverItIsWritten) {
  const std::string cut = "kind = 'partition', between = ";
  for (const char* sides : {"[0, '*']", "['1..2', '*']", "[[[0], [1]], [[0], [2]]]"})
    EXPECT_FALSE(waives_failover(cut + sides)) << sides;
  for (const char* sides : {"[1, '*']", "[0, 1]"}) EXPECT_TRUE(waives_failover(cut + sides)) << sides;
}

}  // namespace
}  // namespace hearsay::checks
