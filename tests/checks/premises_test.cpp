#include "programs/history/premises.hpp"

#include <gtest/gtest.h>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

TEST(Premises, AFaultOnAllLinksOfTheLostVoterWaivesNoFailover) {
  using scenario::Selector;
  const auto is_waived = [](const Selector& from, const Selector& to) {
    scenario::Scenario it = written_server();
    it.faults.resize(2);
    it.faults[1].is_on_messages = true;
    it.faults[1].from = from;
    it.faults[1].to = to;
    Written run(it);
    run.add(history::OpenFaults{kSecond, {2}});
    run.add(history::NodeChange{2 * kSecond, 0, history::NodeChange::What::killed, 1, true});
    scenario::Ask leader;
    leader.needs_quorum.emplace();
    return !history::why_waived(leader, 1, it, run.history()).empty();
  };
  EXPECT_FALSE(is_waived(Selector::of_nodes({0}), {}));
  EXPECT_FALSE(is_waived({}, Selector::of_nodes({0})));
  EXPECT_TRUE(is_waived(Selector::of_nodes({0}), Selector::of_nodes({1})));
  EXPECT_TRUE(is_waived(Selector::of_nodes({1}), {}));
  EXPECT_TRUE(is_waived({}, {}));
}

}  // namespace
}  // namespace hearsay::checks
