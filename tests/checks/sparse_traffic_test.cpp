// A cluster is not split only because some of its nodes rarely or never talk to each other.

#include <gtest/gtest.h>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

class SparseTraffic : public ::testing::Test {
 protected:
  static scenario::Scenario with_a_fault(NodeId nodes) {
    scenario::Scenario scenario = written_server();
    scenario.cluster.nodes = nodes;
    scenario.faults.emplace_back().name = "cut";
    return scenario;
  }

  static void talk(Written& run, Tick at, NodeId one, NodeId other) {
    run.add(history::Message{at, one, other, history::Message::Type::delivered});
    run.add(history::Message{at, other, one, history::Message::Type::delivered});
  }

  /// The run watches the cluster for six more minutes, in which no packet passes.
  static std::uint64_t islands_in(Written& run, bool is_connected_without_faults) {
    run.conclude();
    run.add(history::FaultFreeReference{.has_writes = false, .is_connected = is_connected_without_faults});
    run.add(history::PhaseChange{kMinute, history::Phase::rest});
    run.add(history::InstantEnd{7 * kMinute});
    return run.finish().count_of("islands");
  }
};

TEST_F(SparseTraffic, SilenceIsASplitOnlyIfNodesTalkWithoutFaults) {
  for (const bool talks_at_rest : {false, true}) {
    Written run(with_a_fault(3));
    for (const NodeId node : {1U, 2U}) talk(run, kSecond, 0, node);
    EXPECT_EQ(islands_in(run, talks_at_rest), talks_at_rest ? 1U : 0U);
  }
}

TEST_F(SparseTraffic, AStarIsConnectedIfEachClientThatIsUpTalksToItsCentre) {
  enum class LastClient : std::uint8_t { talks, dies, falls_silent };
  for (const LastClient last : {LastClient::talks, LastClient::dies, LastClient::falls_silent}) {
    Written run(with_a_fault(5));
    talk(run, kSecond, 0, 4);
    if (last == LastClient::dies)
      run.add(history::NodeChange{2 * kSecond, 4, history::NodeChange::Type::killed, 1, true});
    for (NodeId client = 1; client < (last == LastClient::talks ? 5U : 4U); ++client)
      talk(run, 55 * kSecond, 0, client);
    EXPECT_EQ(islands_in(run, true), last == LastClient::falls_silent ? 1U : 0U);
  }
}

}  // namespace
}  // namespace hearsay::checks
