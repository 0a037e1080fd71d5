// The commands and the reports that `try` and `run` leave give the same run again, and have its facts.

#include <gmock/gmock.h>

#include <cstdlib>
#include <regex>
#include <string>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

class WhatTryHandsOver : public SingleRuns {
 protected:
  /// One machine that logs a forbidden line after each pause of more than 7 s. `more` continues [nodes].
  std::string sleeper(const std::string& more = "") const {
    directory_.write("node.sh", R"sh(echo up "$@"
while before=$(date +%s); sleep 4; do test $(($(date +%s) - before)) -le 11 || echo ERROR overslept; done
)sh");
    return "cluster.nodes = 1\n[nodes]\nport = 1\nready = { log = '^up' }\ncommand = 'sh node.sh'\n"
           "members = { log = '^sees (\\S+)', gone = '^misses (\\S+)' }\nforbid = '^ERROR'\n" +
           more;
  }

  /// Runs a command that Hearsay has printed, and returns its JSON.
  Json json_after(const std::string& printed) const {
    const std::string line = "cd " + directory_.path("") + " && { " + printed + "; } >again.json 2>again.err";
    EXPECT_NE(std::system(line.c_str()), -1);  // NOLINT(bugprone-command-processor,concurrency-mt-unsafe)
    EXPECT_TRUE(Json::accept(file("again.json"))) << printed << '\n' << file("again.err");
    return Json::parse(file("again.json"));
  }
};

using SlowHandOver = WhatTryHandsOver;

TEST_F(SlowHandOver, ACommandThatRepeatsTheRunOfItsStoryAndAReportWithItsThresholds) {
  const std::string description = sleeper();
  directory_.write("try.toml", description);
  const Json failure =
      Json::parse(here({"try", "--only=frozen node", "--json=-", "try.toml"}).out).at("failure");

  const Json again = json_after(failure["repeat"].get<std::string>() + " --json -");
  EXPECT_EQ(again["verdict"], "fail");
  EXPECT_EQ(again["trace_digest"], Json::parse(file("hearsay-failure/result.json"))["trace_digest"]);
  EXPECT_EQ(file("try.toml"), description);

  const std::string thresholds = failure["thresholds"].dump();
  const std::regex time(R"(\d[\d.]*m?s\b)");
  int times = 0;
  for (std::sregex_iterator each(thresholds.begin(), thresholds.end(), time), end; each != end;
       ++each, ++times)
    EXPECT_THAT(file("hearsay-failure/report.md"), ::testing::HasSubstr(each->str()));
  EXPECT_GE(times, 2);
}

TEST_F(SlowHandOver, ACommandThatRepeatsASearchByTheClockWithoutTheClock) {
  directory_.write("it.toml",
                   sleeper("[search]\nwithout = ['pause', 'stall', 'skew', 'drop', 'reset', 'duplicate']\n"));
  const Ended tried = here({"try", "--for=1ms", "--json=first.json", "it.toml"});
  std::smatch runs;
  ASSERT_TRUE(std::regex_search(tried.out, runs, std::regex(R"( try .*(--runs) (\d+).*it\.toml)")))
      << tried.out;
  EXPECT_THAT(runs.str(), ::testing::Not(::testing::HasSubstr("--for")));
  const Ended again = here({"try", runs[1], runs[2], "--json=-", "it.toml"});
  EXPECT_EQ(Json::parse(again.out)["runs"], Json::parse(file("first.json"))["runs"]);
}

TEST_F(WhatTryHandsOver, TheExpectationsThatItLeavesOut) {
  const Ended tried = command("try", sleeper(expect("messages.sent >= 4711")), {"--only=calm"});
  EXPECT_EQ(tried.exit_code, 0) << tried.err;
  EXPECT_THAT(tried.out, ::testing::HasSubstr("messages.sent >= 4711"));
}

TEST_F(WhatTryHandsOver, ASettingToTheDescriptionAndLaterWordsToTheServer) {
  directory_.write("it.toml", sleeper());
  const Ended tried =
      here({"try", "--only=calm", "--set", "nodes.forbid=^up .*", "--json=-", "it.toml", "--loud"});
  EXPECT_EQ(Json::parse(tried.out)["failure"]["signature"], "forbidden-line: up --loud");
}

TEST_F(WhatTryHandsOver, AReportWithTheRequestOfTheGroupThatBrokeAnInvariant) {
  directory_.write("of-all", "true");
  directory_.write("of-group", "false");
  const Ended ran =
      command("run",
              "run.length = '1s'\n" +
                  pair_of("echo up; exec sleep infinity",
                          "ready = { log = '^up' }\ninvariants.whole = { run = 'sh of-all' }\n"
                          "[[nodes.group]]\nnodes = 1\ninvariants.whole = { run = 'sh of-group' }\n"),
              {"--repeat=1", "--keep=kept"});
  EXPECT_EQ(ran.exit_code, 1) << ran.err;
  EXPECT_THAT(file("kept/report.md"), ::testing::HasSubstr("sh of-group"));
  EXPECT_THAT(file("kept/report.md"), ::testing::Not(::testing::HasSubstr("sh of-all")));
}

TEST_F(WhatTryHandsOver, AReportWhoseStepsAreInTheOrderOfTime) {
  command("run",
          "publish = { versions = 1, interval = '3370ms' }\n" +
              server("", std::string(kFromLog) + "forbid = 'got version'\n") +
              fault("late", "pause", "nodes = 0\nat = '4560ms'\nfor = '100ms'") +
              fault("early", "pause", "nodes = 0\nat = '1230ms'\nfor = '100ms'"),
          {"--repeat=1", "--keep=kept", "--set=cluster.nodes=2"});
  EXPECT_THAT(file("kept/report.md"), ::testing::ContainsRegex("1\\.23s.*3\\.37s.*4\\.56s"));
}

}  // namespace
}  // namespace hearsay::cli
