// A counter must have the sum of all acknowledged adds, and of any others.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/harness/played.hpp"

namespace hearsay::harness {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Counters, GetSmallDeltasThatRepeat) {
  Played cluster(played_scenario("g-counter", 200));
  EXPECT_FALSE(fails(cluster.finish()));
  std::set<std::int64_t> deltas;
  for (const Played::Written& write : cluster.written) deltas.insert(write.value);
  EXPECT_THAT(deltas, ElementsAre(0, 1, 2, 3, 4));
}

TEST(Counters, SayByHowMuchASumIsWrong) {
  const auto found_with = [](int error) {
    Played cluster(played_scenario("g-counter", 20));
    cluster.alters = [=](const Played::Asked& request, Json& answer) {
      if (request.node == 2 && request.at > kSecond) answer["value"] = answer["value"].get<int>() + error;
    };
    return cluster.finish();
  };
  const metrics::ProgramResult less = found_with(-1);
  ASSERT_EQ(less.findings_of("missing").size(), 1U);
  EXPECT_THAT(less.findings_of("missing")[0].text,
              AllOf(HasSubstr("node 2 has the sum"), HasSubstr(": 1 too low")));
  const metrics::ProgramResult more = found_with(3);
  EXPECT_EQ(more.missing, 3U);
  EXPECT_THAT(kinds_of(more.findings_of("missing")), ElementsAre("counts-twice"));
}

TEST(Counters, NameTheAddsIfDeltasAreDistinct) {
  scenario::Scenario scenario = played_scenario("g-counter", 6);
  scenario.clients.deltas = "distinct";
  Played cluster(scenario);
  cluster.serves = [](NodeId node, const Played::Written& write) {
    return node != 1 || (write.value != 2 && write.value != 16);
  };
  const metrics::ProgramResult found = cluster.finish();
  ASSERT_EQ(found.findings_of("missing").size(), 2U);
  EXPECT_EQ(found.findings_of("missing")[1].version, 5);
  EXPECT_THAT(found.findings_of("missing")[1].text,
              AllOf(HasSubstr("45 at the end, instead of 63: 18 too low"), HasSubstr("2 adds: +2 at node"),
                    HasSubstr(", +16 at node")));
}

// One add of 3 gets no answer. So the sum may lack 3, but not 1.
TEST(Counters, MayOrMayNotCountAnAddWithoutAnAnswer) {
  const auto fails_with = [](int less) {
    Played cluster(played_scenario("g-counter", 40));
    bool is_first = true;
    cluster.alters = [&](const Played::Asked& request, Json& answer) {
      if (request.at >= 60 * kSecond) answer["value"] = answer["value"].get<int>() - less;
      if (request.body.value("delta", 0) == 3 && std::exchange(is_first, false)) answer = nullptr;
    };
    return fails(cluster.finish());
  };
  EXPECT_FALSE(fails_with(0));
  EXPECT_TRUE(fails_with(1));
  EXPECT_FALSE(fails_with(3));
  EXPECT_TRUE(fails_with(6));
}

TEST(Counters, FailIfAnyReadHasASumThatTheAddsCannotGive) {
  for (const char* const workload : {"g-counter", "pn-counter"})
    for (const int sum : {1'000, -1'000}) {
      Played cluster(played_scenario(workload, 50));
      cluster.alters = [sum](const Played::Asked& request, Json& answer) {
        if (answer.contains("value") && request.at < 200 * kMillisecond) answer["value"] = sum;
      };
      const metrics::ProgramResult found = cluster.finish();
      EXPECT_TRUE(fails(found)) << workload << ' ' << sum;
      EXPECT_THAT(kinds_of(found.findings_of(checks::kCrashes)), ElementsAre("wrong-value"));
    }
}

TEST(Counters, AreToldToUseCasOnlyIfAServiceSawALostUpdate) {
  const auto kinds = [](const char* key_of_other) {
    Played cluster(played_scenario("g-counter", 20));
    cluster.serves = [](NodeId, const Played::Written& write) { return write.value != 4; };
    cluster.services.answer("lin-kv", 0, {{"type", "read"}, {"key", "sum"}});
    cluster.services.answer("lin-kv", 1, {{"type", "write"}, {"key", key_of_other}, {"value", 1}});
    for (const int value : {2, 3})
      cluster.services.answer("lin-kv", 0, {{"type", "write"}, {"key", "sum"}, {"value", value}});
    return kinds_of(cluster.finish().findings_of("gone"));
  };
  EXPECT_THAT(kinds("sum"), ElementsAre("lost-update"));
  EXPECT_THAT(kinds("own"), ElementsAre("wrong-sum"));
}

}  // namespace
}  // namespace hearsay::harness
