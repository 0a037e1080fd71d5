// Clients behave like Maelstrom's.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "tests/harness/played.hpp"

namespace hearsay::harness {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(WorkloadClients, AskOneNodeEachAndCountTheirRequestsFromOne) {
  scenario::Scenario scenario = played_scenario("broadcast", 60);
  scenario.clients.count = 6;
  Played cluster(scenario);
  cluster.answers_after = 100 * kMillisecond;
  cluster.run_until(60 * kSecond);
  std::map<std::string, Played::Asked> last;
  for (const Played::Asked& request : cluster.asked) {
    const auto before = last.find(request.client);
    if (before == last.end()) {
      EXPECT_EQ(request.body["msg_id"], request.client < "c3" ? 3 : 1) << "after init and topology";
    } else {
      EXPECT_EQ(request.body["msg_id"], before->second.body["msg_id"].get<int>() + 1);
      EXPECT_EQ(request.node, before->second.node);
      EXPECT_GE(request.at, before->second.at + cluster.answers_after) << "two open requests";
    }
    last.insert_or_assign(request.client, request);
  }
  EXPECT_EQ(last.size(), 6U);
  EXPECT_EQ(cluster.written.size(), 60U);
}

TEST(WorkloadClients, WriteFromZeroAndReadOnlyAmongTheWrites) {
  Played cluster(played_scenario("broadcast", 20));
  cluster.run_until(60 * kSecond);
  EXPECT_EQ(cluster.written.front().value, 0);
  EXPECT_EQ(cluster.written.back().at, 200 * kMillisecond);
  EXPECT_EQ(cluster.asked.size(), 40U);
  EXPECT_EQ(cluster.asked.back().body["type"], "broadcast");
  EXPECT_EQ(cluster.next(), kNever) << "a quiet time needs no steps";
}

TEST(WorkloadClients, WriteAnywhereInAnIntervalUnlessAFaultMayAimAtAWrite) {
  scenario::Scenario scenario = played_scenario("broadcast", 400);
  scenario.clients.timed = true;
  const auto mean_place = [&] {
    Played cluster(scenario);
    cluster.run_until(10 * kSecond);
    double sum = 0;
    for (const Played::Written& write : cluster.written)
      sum += static_cast<double>(write.at) / (10 * kMillisecond) - static_cast<double>(write.value);
    return sum / 400;
  };
  EXPECT_NEAR(mean_place(), 0.5, 0.05);
  scenario.faults.emplace_back().window.at = kSecond;
  EXPECT_DOUBLE_EQ(mean_place(), 1);
}

TEST(WorkloadClients, BeginAtAllPhasesOfATimerInFewSeeds) {
  scenario::Scenario scenario = played_scenario("broadcast", 1);
  EXPECT_EQ(workload::idle_time(scenario), 0);
  scenario.clients.timed = true;
  EXPECT_EQ(workload::idle_time(scenario), 0) << "seed 1 finds what goes wrong in a new cluster";
  std::map<Duration, int> seconds;
  for (scenario.seed = 1; scenario.seed <= 8; ++scenario.seed)
    ++seconds[workload::idle_time(scenario) / kSecond];
  EXPECT_EQ(seconds.size(), 5U);
}

TEST(WorkloadClients, GoOnWhenRequestsGetNoAnswerAndOnlyWarn) {
  Played cluster(played_scenario("broadcast", 10));
  cluster.alters = [](const Played::Asked& request, Json& answer) {
    if (request.at < 40 * kMillisecond) answer = nullptr;
  };
  const metrics::ProgramResult found = cluster.finish();
  EXPECT_FALSE(fails(found));
  EXPECT_EQ(cluster.written.size(), 10U);
  EXPECT_GT(found.unanswered, 0U);
  EXPECT_THAT(kinds_of(found.findings_of(checks::kWarning)),
              ElementsAre("write-unanswered", "read-unanswered"));
}

TEST(WorkloadClients, FailAProgramThatAcceptsNoWriteUnlessAFaultMayBeWhy) {
  const auto kinds = [](const std::string& key, const Json& value, bool has_fault) {
    scenario::Scenario scenario = played_scenario("broadcast", 3);
    scenario.faults.resize(has_fault ? 1 : 0);
    Played cluster(scenario);
    cluster.alters = [&](const Played::Asked& request, Json& answer) {
      if (request.body["type"] == "broadcast") answer[key] = value;
    };
    return kinds_of(cluster.finish().findings_of("crashes"));
  };
  EXPECT_THAT(kinds("type", "error", false), ElementsAre("writes-refused"));
  EXPECT_THAT(kinds("in_reply_to", 77, false), ElementsAre("wrong-reply-id"));
  EXPECT_THAT(kinds("type", "error", true), IsEmpty());
}

TEST(WorkloadClients, WarnOfAnswersThatMaelstromWouldRefuse) {
  const auto warning = [](const std::string& request, const std::string& key, const Json& value) {
    Played cluster(played_scenario("broadcast", 3));
    cluster.alters = [&](const Played::Asked& asked, Json& answer) {
      if (asked.body["type"] == request) answer[key] = value;
    };
    const metrics::ProgramResult found = cluster.finish();
    EXPECT_FALSE(fails(found));
    return found.findings_of(checks::kWarning).empty() ? ""
                                                       : found.findings_of(checks::kWarning).front().text;
  };
  EXPECT_THAT(warning("broadcast", "message", 1), HasSubstr("the extra key \"message\""));
  EXPECT_THAT(warning("read", "type", "read"), HasSubstr("its type is not \"read_ok\""));
  EXPECT_THAT(warning("read", "msg_id", "7"), HasSubstr("not an integer"));
  EXPECT_EQ(warning("read", "msg_id", 7), "");
}

TEST(WorkloadClients, AskOnlyTheNodeAgainThatOwesItsLastRead) {
  Played cluster(played_scenario("broadcast", 3));
  cluster.run_until(kSecond);
  cluster.alters = [](const Played::Asked& request, Json& answer) {
    if (request.node == 1 && request.at == kSecond) answer["type"] = "error";
  };
  cluster.ask_last();
  cluster.run_until(2 * kSecond);
  EXPECT_FALSE(cluster.client.has_last_responses());
  cluster.asked.clear();
  EXPECT_FALSE(fails(cluster.finish()));
  ASSERT_EQ(cluster.asked.size(), 1U);
  EXPECT_EQ(cluster.asked[0].node, 1U);
}

TEST(WorkloadClients, DoNotJudgeAWriteThatIsAcknowledgedAfterTheLastReadBegan) {
  Played cluster(played_scenario("broadcast", 1));
  cluster.answers_after = 61 * kSecond;
  cluster.serves = [](NodeId, const Played::Written&) { return false; };
  const metrics::ProgramResult found = cluster.finish();
  EXPECT_FALSE(fails(found));
  EXPECT_EQ(found.unanswered, 1U);
}

TEST(WorkloadClients, FailANodeThatRefusesEveryLastRead) {
  Played cluster(played_scenario("broadcast", 3));
  cluster.alters = [](const Played::Asked& request, Json& answer) {
    if (request.at > kSecond) answer["type"] = "error";
  };
  EXPECT_THAT(kinds_of(cluster.finish().findings_of("crashes")), ElementsAre("unreadable"));
}

}  // namespace
}  // namespace hearsay::harness
