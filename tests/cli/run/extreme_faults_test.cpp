// Faults work at the ends of their ranges, and with each selector.

#include <gmock/gmock.h>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ExtremeFaults = WithServers;

constexpr const char* kSimulated = "world = 'sim'\ncluster.nodes = 10\n";

TEST_F(ExtremeFaults, ABurstTakesTheLengthThatItsErrorAsksFor) {
  for (const char* keys :
       {"probability = '80%'\nburst_length = 4", "probability = '70%'\nburst_length = 2.33333"})
    EXPECT_EQ(command("run", kSimulated + fault("b", "burst", keys), {"--dry-run"}).exit_code, 0) << keys;
}

TEST_F(ExtremeFaults, ABurstFollowsItsRampToAllMessages) {
  const auto messages =
      result_of(kSimulated + fault("b", "burst",
                                   "burst_length = 2\nramp = { from = '90%', to = '100%', over = '10m' }"),
                {"--repeat=20"})["messages"];
  EXPECT_GT(messages["dropped"].get<double>() / messages["sent"].get<double>(), 0.85);
}

TEST_F(ExtremeFaults, AReorderMayHaveATinyProbability) {
  EXPECT_EQ(
      result_of(kSimulated + fault("r", "reorder", "probability = 1e-10\nbehind = 2"))["messages"]["delayed"],
      0);
}

TEST_F(ExtremeFaults, ARangeOfDowntimesMayLastHours) {
  command("run",
          kSimulated + std::string("publish = { versions = 2, interval = '25h' }\n") +
              fault("k", "kill", "nodes = '1..9'\nat = '0s'\nrestart_after = '1h..20h'"),
          {"--repeat=1", "--trace=t.jsonl"});
  double last_hour = 0;
  for (const std::string& line : lines_of(text_of(directory_.path("t.jsonl"))))
    if (const auto event = nlohmann::json::parse(line); event["event"] == "up")
      last_hour = event["t_us"].get<double>() / 3.6e9;
  EXPECT_GT(last_hour, 10);
}

TEST_F(ExtremeFaults, TheExactRateCountsVersionsThatNeverEnter) {
  const auto rows = result_of("cluster.nodes = 5\npublish.fanout = 1\ngossip = { fanout = 3, rounds = 2 }\n" +
                                  fault("loss", "drop", "probability = 0.5"),
                              {"--vary=publish.retry=true,false", "--repeat=2"}, "compare");
  EXPECT_NEAR(rows[1]["theory"]["commit_rate"].get<double>(), 0.37055, 1e-4);
}

TEST_F(ExtremeFaults, AnUpgradeAndChurnMaySelectARole) {
  for (const auto& [kind, keys] : {std::pair("upgrade", "gap = '1s'"),
                                   std::pair("churn", "rate = '1/s'\nrestart_after = '1s'\nfor = '2s'")}) {
    const Ended ended =
        command("run",
                server("", "roles.all = { run = 'true' }\n") +
                    fault("f", kind, "nodes = { role = 'all' }\nat = '1s'\n" + std::string(keys)),
                {"--repeat=1", "--set=run.length=3s"});
    EXPECT_THAT(ended.out, HasSubstr("verdict: ")) << ended.err;
  }
}

TEST_F(ExtremeFaults, ADropOfAllResponsesCutsNoLink) {
  const auto figures =
      result_of(server("", kMembers) + fault("loss", "drop", "probability = '95%'\nprotocol = 'udp'") +
                    fault("mute", "drop", "what = 'response'\nprobability = 1\noptional = true"),
                {"--repeat=1", "--set=run.length=20s"})["programs"]["figures"];
  EXPECT_GT(figures["false_deaths"], 0);
}

TEST_F(ExtremeFaults, ATrapIsACrashDespiteARestartPolicy) {
  const Ended ended = command("run", R"(cluster.nodes = 2
run.length = "3s"
clients.quiet = "1s"
[nodes]
command = "echo up; sleep 2; test -e {dir}/was || { touch {dir}/was; kill -TRAP $$; }; exec sleep 1000"
port = 7000
ready.log = "up"
restart = "on-failure"
)",
                              {"--repeat=1"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("signal 5"));
}

}  // namespace
}  // namespace hearsay::cli
