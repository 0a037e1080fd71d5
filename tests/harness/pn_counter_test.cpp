// A counter whose sum also falls.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <utility>

#include "tests/harness/played.hpp"

namespace hearsay::harness {
namespace {

TEST(PnCounter, MayFall) {
  Played cluster(played_scenario("pn-counter", 200));
  const metrics::ProgramResult found = cluster.finish();
  EXPECT_FALSE(fails(found));
  EXPECT_TRUE(found.findings_of(checks::kWarning).empty());
  std::set<std::int64_t> deltas;
  for (const Played::Written& write : cluster.written) deltas.insert(write.value);
  EXPECT_THAT(deltas, ::testing::ElementsAre(-5, -4, -3, -2, -1, 0, 1, 2, 3, 4));
}

TEST(PnCounter, FailsANodeThatOnlyGrows) {
  for (const std::string deltas : {"small", "distinct"}) {
    scenario::Scenario scenario = played_scenario("pn-counter", 5);
    scenario.clients.deltas = deltas;
    Played cluster(scenario);
    cluster.serves = [](NodeId node, const Played::Written& write) { return node != 1 || write.value >= 0; };
    const metrics::ProgramResult found = cluster.finish();
    ASSERT_FALSE(found.findings_of("missing").empty());
    EXPECT_THAT(found.findings_of("missing")[0].text,
                ::testing::HasSubstr(deltas == "small" ? "too high"
                                                       : "10 too high, as if it lacked 2 adds: -2 at node"));
  }
}

TEST(PnCounter, MayLackASubtractionWithoutAnAnswer) {
  const auto fails_with = [](int more) {
    Played cluster(played_scenario("pn-counter", 80));
    bool is_first = true;
    cluster.alters = [&](const Played::Asked& request, Json& answer) {
      if (request.at >= 60 * kSecond) answer["value"] = answer["value"].get<int>() + more;
      if (request.body.value("delta", 0) == -5 && std::exchange(is_first, false)) answer = nullptr;
    };
    return fails(cluster.finish());
  };
  EXPECT_FALSE(fails_with(0));
  EXPECT_FALSE(fails_with(5));
  EXPECT_TRUE(fails_with(2));
  EXPECT_TRUE(fails_with(-5));
}

}  // namespace
}  // namespace hearsay::harness
