// Commands show the loss that they have measured, with its unit, and give advice that works.

#include <gmock/gmock.h>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class MeasuredLoss : public WithServers {
 protected:
  static constexpr const char* kRadio =
      "world = 'sim'\ncluster.nodes = 4\nfault = [{ name = 'radio', kind = 'drop', probability = '20%' }]\n";
  static constexpr const char* kHttp =
      "extends = '" HEARSAY_SCENARIOS
      "/servers/http.toml'\ncluster.nodes = 3\n"
      "nodes.command = '" HEARSAY_SOURCE_DIR "/examples/http_node.py {address}:{port} {peer}:{port}'\n";
};

TEST_F(MeasuredLoss, IncludesTheOtherFaultsInCompareAndLimit) {
  const auto rows = result_of(kRadio, {"--loss", "0,60%", "--repeat", "50"}, "compare");
  EXPECT_NEAR(rows[0]["measured_loss"]["message_loss"]["rate"].get<double>(), 0.2, 0.01);
  EXPECT_NEAR(rows[1]["measured_loss"]["message_loss"]["rate"].get<double>(), 0.68, 0.01);
  const auto limit = result_of(kRadio, {"--loss", "0,90%"}, "limit");
  EXPECT_NEAR(limit["places"][1]["measured_loss"]["message_loss"]["rate"].get<double>(), 0.92, 0.01);
  EXPECT_EQ(limit["other_dropping_faults"], nlohmann::json::array({"radio"}));
}

TEST_F(MeasuredLoss, AChartSaysWhatTheLossOfAllMessagesHides) {
  const auto chart = [this](const std::string& faults) {
    return command("compare", "cluster.nodes = 4\n" + faults,
                   {"--loss", "0,100%", "--repeat", "2", "--svg", "-"})
        .out;
  };
  EXPECT_THAT(chart(fault("loss", "drop", "probability = 0\nto = 2")),
              ContainsRegex(R"(loss 100% \(measured: [23])"));
  EXPECT_THAT(chart(fault("death", "kill", "nodes = 3\nat = '0s'")),
              HasSubstr("Faults: death (kill), loss (drop)."));
}

TEST_F(MeasuredLoss, AChartNamesARowByItsSettingAndByTheLossOfAllFaults) {
  const std::string svg =
      command("compare", "cluster.nodes = 9\n" + fault("radio", "drop", "probability = 0.5"),
              {"--loss", "0,0.5", "--repeat", "50", "--svg", "-"})
          .out;
  EXPECT_THAT(svg, ContainsRegex(R"(loss 50% \(measured: 7[45]\..% of messages\))"));
}

TEST_F(MeasuredLoss, ADeadNodeIsNotTheOnlyCauseBesideAPartition) {
  const std::string death =
      "world = 'sim'\ncluster.nodes = 4\n" + fault("death", "kill", "nodes = 3\nat = '0s'");
  EXPECT_THAT(command("run", death, {}).out, Not(HasSubstr("also dropped")));
  EXPECT_THAT(command("run", death + fault("cut", "partition", "between = [3, '*']"), {}).out,
              HasSubstr("also dropped"));
}

TEST_F(MeasuredLoss, AFaultThatARoundEndsHasNoOtherLength) {
  const std::string faults = fault("loss", "drop", "probability = 0.1\nat = '2s'\nfor = '30s'") +
                             fault("rest", "settle", "at = '5s'");
  EXPECT_EQ(result_of(server("", kMembers + faults), {"--repeat", "1"})["faults"][0]["description"],
            "From 2s until the round ends: drop 10% of the packets.");
}

TEST_F(MeasuredLoss, OfServersLeavesOutTheRecoveryPeriodAndIsStored) {
  const auto rows = result_of(server("", kMembers), {"--loss", "0,30%", "--repeat", "1"}, "sweep");
  const auto& loss = rows[1]["measured_loss"]["packet_loss"];
  EXPECT_EQ(loss["dropped"], rows[1]["messages"]["dropped"]);
  EXPECT_EQ(loss["sent"], rows[1]["faults"][0]["eligible"]);
  EXPECT_LT(loss["sent"], rows[1]["messages"]["sent"]);
}

TEST_F(MeasuredLoss, OfAnHttpServerIsInPacketsUnlessTheProtocolIsAny) {
  std::vector<std::string> options = {"--loss", "0,20%", "--repeat", "1"};
  const auto loss = result_of(kHttp, options, "sweep")[1]["measured_loss"];
  EXPECT_EQ(loss["request_loss"]["dropped"], 0);
  EXPECT_NEAR(loss["packet_loss"]["rate"].get<double>(), 0.2, 0.05);
  options.insert(options.end(), {"--set", "fault.loss.protocol=any"});
  const auto row = result_of(kHttp, options, "compare")[1];
  EXPECT_EQ(row["measured_loss"]["request_loss"]["sent"], row["faults"][0]["eligible"]);
  EXPECT_EQ(row["measured_loss"]["request_loss"]["dropped"], row["faults"][0]["hit"]);
  EXPECT_EQ(row["measured_loss"]["packet_loss"]["dropped"], 0);
  EXPECT_EQ(row["measured_loss"]["packet_loss"]["sent"], 0) << "the fault cannot hit the packets of requests";
}

TEST_F(MeasuredLoss, ATableOfServersAdvisesOneNumberOfRunsAndSaysThatItIsNotLive) {
  const Ended ended =
      command("compare", server("", kFromLog), {"--loss", "0,10%", "--repeat", "1", "--world", "live"});
  EXPECT_THAT(ended.out, HasSubstr("--repeat"));
  EXPECT_EQ(ended.out.find("--repeat"), ended.out.rfind("--repeat"));
  EXPECT_THAT(ended.out, HasSubstr("p50"));
  EXPECT_THAT(ended.err, HasSubstr("virtual time"));
}

TEST_F(MeasuredLoss, PairsThatLookLikeSidesGetANotice) {
  const auto notice = [this](const std::string& between) {
    return command("run", "cluster.nodes = 6\n" + fault("cut", "partition", "between = " + between),
                   {"--dry-run"})
        .err;
  };
  EXPECT_THAT(notice("[[0, 1], [2, 3], [4, 5]]"), HasSubstr("between = [[[0, 1], [2, 3]], "));
  EXPECT_THAT(notice("[[[0, 1], [2, 3]]]"), Not(HasSubstr("between")));
  EXPECT_THAT(notice("[[0, 1], [0, 2], [0, 3]]"), Not(HasSubstr("between")));
}

}  // namespace
}  // namespace hearsay::cli
