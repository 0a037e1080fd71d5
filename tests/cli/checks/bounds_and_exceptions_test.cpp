// When the bound of an invariant or an action is judged, and which steps an exception covers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

class BoundsAndExceptions : public WithServers {
 protected:
  /// A node that has declared a peer dead does not serve for so many seconds.
  static std::string repairing(int seconds, const std::string& keys) {
    return server("", "env.REPAIR = '" + std::to_string(seconds) +
                          "'\ninvariants.serving = { send = 'STATUS', match = '^ok', " + keys + " }\n");
  }

  static std::string cut_off(const std::string& node, const std::string& times) {
    return fault("cut " + node, "partition", "between = [" + node + ", '*']\n" + times);
  }

  static std::string action(const std::string& name, const std::string& at) {
    return fault(name, "action", "do = '" + name + "'\nnodes = 0\nat = '" + at + "'");
  }

  nlohmann::json found_in(const std::string& scenario) const {
    return result_of("run.length = '1s'\n" + scenario, {"--repeat=1"})["programs"];
  }

  /// The invariant must always hold. A death breaks it for two seconds, and so does the action "handover".
  nlohmann::json breaches(const std::string& except, const std::string& step) const {
    return found_in(repairing(2, "always = true, every = '500ms', except = [" + except + "]") +
                    "actions.handover = { send = 'REPAIR 2' }\n" + step)["figures"]["breaches"];
  }

  /// Returns the signatures of the failures of one test of `try`.
  std::vector<std::string> failures_of(const std::string& test, const std::string& scenario) const {
    std::vector<std::string> all;
    const nlohmann::json result = result_of(scenario, {"--only", test, "--nodes=2"}, "try");
    for (const nlohmann::json& failure : result["failures"]) all.push_back(failure["signature"]);
    EXPECT_EQ(result["verdict"], all.empty() ? "pass" : "fail");
    return all;
  }
};

using SlowBoundsInTry = BoundsAndExceptions;

TEST_F(BoundsAndExceptions, ABoundCountsFromTheEndOfTheLastOfTwoFaultsThatOverlap) {
  const std::string first = repairing(8, "within = '3s'") + cut_off("0", "at = '1s'\nfor = '5s'");
  EXPECT_GT(found_in(first)["figures"]["late_invariants"], 0);
  EXPECT_EQ(found_in(first + cut_off("2", "at = '5s'\nfor = '12s'"))["figures"]["late_invariants"], 0);
}

TEST_F(BoundsAndExceptions, AQuickRepairInTheLastRoundHidesNoSlowOneBefore) {
  for (const int seconds : {1, 8}) {
    const nlohmann::json late =
        found_in(repairing(seconds, "within = '3s'") + cut_off("0", "at = '1s'\nfor = '5s'") +
                 fault("rest", "settle", "at = '7s'") +
                 fault("nap", "pause", "nodes = 1\nat = '20s'\nfor = '1s'"))["figures"]["late_invariants"];
    EXPECT_EQ(late, seconds == 8 ? 3 : 0);
  }
}

TEST_F(BoundsAndExceptions, AnExceptionCoversOnlyTheActionsThatItNames) {
  EXPECT_EQ(breaches("'kill'", action("handover", "1s")), 1);
  EXPECT_EQ(breaches("'kill', 'handover'", action("handover", "1s")), 0);
}

TEST_F(BoundsAndExceptions, AnExceptionCoversOnlyTheKindsOfFaultThatItNames) {
  const std::string death = fault("death", "kill", "nodes = 2\nat = '1s'");
  EXPECT_EQ(breaches("'pause'", death), 2);
  EXPECT_EQ(breaches("'kill'", death), 0);
}

TEST_F(BoundsAndExceptions, AnActionThatWasJudgedDoesNotStandForAnother) {
  const nlohmann::json unevaluated =
      found_in(server("", kMembers + std::string("actions.first = { send = 'STATUS', within = '1s' }\n"
                                                 "actions.second = { send = 'STATUS', within = '1s' }\n")) +
               action("first", "1s") + action("second", "6s"))["bounds_not_judged"];
  ASSERT_EQ(unevaluated.size(), 1U);
  EXPECT_THAT(unevaluated.begin().key(), ::testing::HasSubstr("second"));
}

TEST_F(SlowBoundsInTry, ALongerWaitDoesNotMendALateInvariant) {
  EXPECT_THAT(failures_of("frozen node", repairing(40, "within = '5s'")),
              ::testing::ElementsAre(::testing::HasSubstr("serving")));
  EXPECT_THAT(failures_of("frozen node", repairing(2, "within = '5s'")), ::testing::IsEmpty());
}

TEST_F(SlowBoundsInTry, AnEffectIsAwaitedThoughItsBoundOutlastsTheQuietTime) {
  const auto with = [this](const std::string& seconds) {
    return failures_of("timed actions",
                       server("", kMembers + ("actions.sync = { send = 'REPAIR " + seconds +
                                              "', effect = { send = 'STATUS', match = '^ok' }, within = "
                                              "'2m' }\n")));
  };
  EXPECT_THAT(with("9999"), ::testing::ElementsAre(::testing::HasSubstr("sync")));
  EXPECT_THAT(with("4"), ::testing::IsEmpty());
}

/// A repair waits for an earlier one. So two of two seconds miss the bound, and two of one second do not.
TEST_F(SlowBoundsInTry, OnlyActionsThatAreLateBesideEachOtherWarn) {
  for (const std::string seconds : {"1", "2"}) {
    const std::string action = "actions.repair = { send = 'REPAIR " + seconds +
                               "', effect = { send = 'STATUS', match = '^ok' }, within = '3s' }\n";
    const nlohmann::json result =
        result_of(server("", kMembers + action), {"--only", "action overlap", "--nodes=2"}, "try");
    EXPECT_EQ(result["warnings"].size(), seconds == "2" ? 1U : 0U) << result["rows"];
    EXPECT_NE(result["verdict"], "fail");
  }
}

}  // namespace
}  // namespace hearsay::cli
