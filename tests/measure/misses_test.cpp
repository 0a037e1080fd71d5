#include "metrics/missed_messages.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <tuple>
#include <vector>

namespace hearsay::metrics {
namespace {

using Told = std::tuple<NodeId, Incarnation, FaultId>;

std::vector<Told> all(const MissedMessages& misses) {
  std::vector<Told> told;
  misses.for_each([&](NodeId to, Incarnation life, FaultId by) { told.emplace_back(to, life, by); });
  std::ranges::sort(told);
  return told;
}

TEST(Misses, AreToldAsTheyWereAdded) {
  MissedMessages misses;
  std::vector<Told> added;
  for (NodeId node = 0; node < 2'000; ++node) {
    const Incarnation life = node % 10 == 0 ? node : 0;
    const FaultId by = node % 3 == 0 ? 255 : static_cast<FaultId>(1 + node % 3);
    misses.add(node, life, by);
    added.emplace_back(node, life, by);
  }
  EXPECT_EQ(all(misses), added);
  misses.clear();
  EXPECT_TRUE(all(misses).empty());
}

}  // namespace
}  // namespace hearsay::metrics
