#include "checks/forgetting.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

/// Node 0 takes write 0, and node 1 takes write 1. Then a node restarts, and shows these.
Forgetting after_restart_of(NodeId node, const std::vector<VersionIndex>& shown) {
  using history::NodeChange;
  Written run(written_server());
  run.write(kSecond, 0);
  run.write(2 * kSecond, 1);
  run.add(NodeChange{3 * kSecond, node, NodeChange::Type::killed});
  run.add(NodeChange{4 * kSecond, node, NodeChange::Type::starts});
  run.add(NodeChange{4 * kSecond, node, NodeChange::Type::ready});
  run.read(5 * kSecond, node, shown);
  return forgetting_in(written_server(), run.history());
}

TEST(Forgetting, NeedsAWriteThatTheNodeHadBeforeItsRestart) {
  EXPECT_EQ(after_restart_of(0, {}), Forgetting::seen);
  EXPECT_EQ(after_restart_of(0, {0}), Forgetting::possible);
  EXPECT_EQ(after_restart_of(2, {}), Forgetting::none);
}

}  // namespace
}  // namespace hearsay::checks
