// `hearsay check`: what it measures, what it finds and what it refuses.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using Json = nlohmann::json;

constexpr const char* kLossy = R"(
world = "sim"
cluster.nodes = 10
gossip.interval = "100ms"
publish = { versions = 5, interval = "100ms", deadline = "5s", retry = false }
[[fault]]
name = "wifi"
kind = "drop"
probability = "40%"
[[expect]]
that = "commit_latency.p99 <= 600ms"
)";

class Check : public ::testing::Test {
 protected:
  Ended check(std::vector<std::string> options, const std::string& text = kLossy) {
    options.insert(options.begin(), {"check", directory_.write("it.toml", text), "--baseline", baseline_});
    return hearsay(options);
  }

  void update(const std::string& text = kLossy, const std::string& repeat = "100") {
    const Ended ended = check({"--update", "--repeat", repeat}, text);
    ASSERT_EQ(ended.exit_code, 0) << ended.err;
  }

  Json checked(std::vector<std::string> options, const std::string& text = kLossy) {
    options.insert(options.end(), {"--json", "-"});
    return Json::parse(check(options, text).out).at(0);
  }

  static Json metric(const Json& result, const std::string& name) {
    for (const Json& each : result["check"]["metrics"])
      if (each["metric"] == name) return each;
    return {};
  }

  Folder directory_;
  std::string baseline_ = directory_.path("base.json");
};

TEST_F(Check, WhatIsAsItWasPasses) {
  update();
  const Json result = checked({});
  EXPECT_EQ(result["schema"], "hearsay/result/1");
  EXPECT_EQ(result["runs"], 100);
  EXPECT_EQ(result["check"]["verdict"], "pass");
  EXPECT_THAT(result["notes"].dump(), HasSubstr("commit_latency.p99 <= 600ms does not hold"))
      << "nor did it before";
  std::vector<std::string> names;
  for (const Json& each : result["check"]["metrics"]) {
    names.push_back(each["metric"]);
    EXPECT_EQ(each["status"], "same");
    EXPECT_EQ(each["baseline"], each["now"]);
  }
  EXPECT_THAT(names, ElementsAre("commit_rate", "coverage", "commit_latency.p50", "commit_latency.p90",
                                 "commit_latency.p99", "commit_rate(within = \"600ms\")", "messages.sent",
                                 "commit_latency.p99 <= 600ms"));
  EXPECT_EQ(check({}).exit_code, 0);
}

TEST_F(Check, OneThatCommitsLessIsFoundAndShown) {
  update();
  const Ended ended = check({"--set", "fault.wifi.probability=70%"});
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("fault.wifi.probability was 40%, and is now 70%"),
                               HasSubstr("commit rate"), HasSubstr("worse"),
                               ContainsRegex("Worst run .* --repeat 1 .*--seed "), HasSubstr("Reproduce ")));
  const Json result = checked({"--set", "fault.wifi.probability=70%"});
  EXPECT_EQ(result["check"]["verdict"], "fail");
  const Json rate = metric(result, "commit_rate");
  EXPECT_EQ(rate["status"], "worse");
  // The command repeats the worst run, which commits less than the scenario did in the baseline.
  std::vector<std::string> words;
  std::istringstream command(result["notes"].at(0)["command"].get<std::string>());
  for (std::string word; command >> std::quoted(word, '\'');) words.push_back(word);
  ASSERT_THAT(words.front(), EndsWith("hearsay"));
  words.erase(words.begin());
  words.insert(words.end(), {"--json", "-"});
  const Json shown = Json::parse(hearsay(words).out);
  EXPECT_EQ(shown["seed"], rate["seeds"].at(0));
  EXPECT_LT(shown["commit_rate"]["value"], rate["baseline"]);
  EXPECT_NE(metric(result, "messages.sent")["status"], "worse");
}

TEST_F(Check, OneThatSendsMoreIsFound) {
  update();
  const Json result = checked({"--set", "gossip.rounds=6"});
  EXPECT_EQ(result["check"]["verdict"], "fail");
  EXPECT_NE(metric(result, "commit_rate")["status"], "worse");
  const Json messages = metric(result, "messages.sent");
  EXPECT_EQ(messages["status"], "worse");
  EXPECT_NEAR(messages["now"], 1.2 * messages["baseline"].get<double>(), 5);
}

TEST_F(Check, OneThatCommitsLaterIsFound) {
  update();
  const Json result = checked({"--set", "network.latency=\"60ms\""});
  EXPECT_NE(metric(result, "commit_rate")["status"], "worse");
  EXPECT_EQ(metric(result, "commit_rate(within = \"600ms\")")["status"], "worse");
}

TEST_F(Check, OnlyWhatIsWorseIsARegression) {
  update();
  const Ended ended = check({"--set", "gossip.interval=50ms"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("pass"));
}

TEST_F(Check, OtherSeedsAreJudgedToo) {
  update();
  EXPECT_EQ(checked({"--seed", "90"})["check"]["verdict"], "pass");
  EXPECT_EQ(checked({"--seed", "90", "--set", "gossip.rounds=6"})["check"]["verdict"], "fail");
}

TEST_F(Check, ABaselineMeasuredByAnotherProgramIsToldAndJudged) {
  update();
  std::string text = text_of(baseline_);
  const std::size_t at = text.find("\"program\": \"hearsay ");
  ASSERT_NE(at, std::string::npos);
  text.replace(at, text.find('\n', at) - at, "\"program\": \"hearsay 0.0.1 (old)\",");
  directory_.write("base.json", text);
  const Ended ended = check({});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("the baseline was measured by hearsay 0.0.1 (old), this is "));
}

// The scenario has no expectations, about its speed or anything else.
TEST_F(Check, RegressionsAreFoundWithoutBeingAskedFor) {
  const std::string plain = std::string(kLossy).substr(0, std::string(kLossy).find("[[expect]]"));
  const std::string kill =
      plain + "[[fault]]\nname = \"kill\"\nkind = \"kill\"\nnodes = { count = 1 }\nat = \"150ms\"\n";
  update(plain);
  EXPECT_EQ(checked({"--set", "gossip.interval=\"400ms\""}, plain)["check"]["verdict"], "fail");
  update(kill);
  const Json more_down = checked({"--set", "fault.kill.nodes={count=9}"}, kill);
  EXPECT_EQ(metric(more_down, "coverage")["status"], "worse");
  EXPECT_NE(metric(more_down, "messages.sent")["status"], "worse");
  EXPECT_THAT(more_down["notes"].dump(), HasSubstr("faults on nodes have changed: messages"));
}

TEST_F(Check, AFactThatHoldsInFewerRunsIsFound) {
  const std::string text = std::string(kLossy) + "[[expect]]\nthat = \"messages.sent <= 765\"\n";
  update(text);
  const Json result = checked({"--set", "gossip.rounds=6"}, text);
  EXPECT_EQ(metric(result, "messages.sent <= 765")["baseline"], 1);
  EXPECT_EQ(metric(result, "messages.sent <= 765")["status"], "worse");
  std::string respelled = text;
  respelled.replace(respelled.find(" <= 765"), 7, "<=765");
  EXPECT_EQ(metric(checked({"--set", "gossip.rounds=6"}, respelled), "messages.sent <= 765")["status"],
            "worse");
}

// The first of two expectations with the same text always failed. So the change must break the second one.
TEST_F(Check, ExpectationsOfDifferentPhasesAreDifferent) {
  const std::string both = "run.settle = \"200ms\"\n" + std::string(kLossy) +
                           "[[expect]]\nthat = \"messages.dropped == 0\"\n"
                           "[[expect]]\nthat = \"messages.dropped == 0\"\nduring = \"settle\"\n";
  update(both);
  EXPECT_EQ(check({}, both).exit_code, 0);
  const Json result = checked({"--set", "fault.wifi.for=\"1h\""}, both);
  EXPECT_EQ(metric(result, "messages.dropped == 0 during settle")["status"], "worse");
}

TEST_F(Check, ANewExpectationMustHold) {
  update();
  const std::string held = std::string(kLossy) + "[[expect]]\nthat = \"messages.sent <= 9000\"\n";
  EXPECT_EQ(check({}, held).exit_code, 0);
  const std::string failing = std::string(kLossy) + "[[expect]]\nthat = \"messages.sent <= 700\"\n";
  const Ended ended = check({}, failing);
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out,
              AllOf(HasSubstr("messages.sent <= 700 does not hold"), HasSubstr("is new and does not hold")));
  EXPECT_EQ(metric(checked({}, failing), "messages.sent <= 700")["baseline"], nullptr);
  update(failing);
  EXPECT_EQ(check({}, failing).exit_code, 0) << "nor did it before";
}

TEST_F(Check, ARenamedFaultIsStillJudged) {
  const auto copying = [](const std::string& name, const std::string& share) {
    return std::string(kLossy) + "[[fault]]\nname = \"" + name +
           "\"\nkind = \"duplicate\"\nprobability = \"" + share + "\"\n";
  };
  update(copying("echo", "5%"));
  EXPECT_EQ(metric(checked({}, copying("twice", "50%")), "messages.sent")["status"], "worse");
  EXPECT_EQ(check({}, copying("twice", "5%")).exit_code, 0);
}

TEST_F(Check, TwoUpdatesAtOnceKeepBothScenarios) {
  const std::string one = directory_.write("one.toml", kLossy);
  const std::string two = directory_.write("two.toml", kLossy);
  Process first({"check", one, "--baseline", baseline_, "--update", "--repeat", "100"});
  Process second({"check", two, "--baseline", baseline_, "--update", "--repeat", "100"});
  EXPECT_EQ(first.wait().exit_code, 0);
  EXPECT_EQ(second.wait().exit_code, 0);
  EXPECT_EQ(Json::parse(text_of(baseline_))["scenarios"].size(), 2U);
}

TEST_F(Check, AFewRunsCannotPass) {
  update(kLossy, "2");
  const Ended ended = check({});
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("2 runs cannot show a change"));
  EXPECT_THAT(ended.out, ::testing::ContainsRegex("--update[ \n]+--repeat"))
      << "the baseline limits the runs";
}

/// Three versions a run. 86 % of them commit. If half of the messages are lost, only 19 % commit.
constexpr const char* kFew = R"(
world = "sim"
cluster.nodes = 10
gossip = { fanout = 2, rounds = 2 }
publish.versions = 3
[[expect]]
that = "commit_rate >= 85%"
)";

TEST_F(Check, ACollapseIsFoundInAFewRuns) {
  update(kFew, "21");
  EXPECT_EQ(check({"--loss", "50%"}, kFew).exit_code, 1);
}

TEST_F(Check, WhatIsNotSureYetIsNoPass) {
  update(kFew, "21");
  const Ended fewer = check({"--loss", "50%", "--repeat", "12"}, kFew);
  EXPECT_EQ(fewer.exit_code, 2);
  EXPECT_THAT(fewer.out, HasSubstr("--loss 50% --repeat 21 --update"));
  EXPECT_THAT(fewer.out, AllOf(ContainsRegex("commit rate .*% +undecided in 12 runs"),
                               HasSubstr("commit_rate >= 85% held before the change")));
  update(kFew, "12");
  const Ended all = check({"--loss", "50%"}, kFew);
  EXPECT_EQ(all.exit_code, 2);
  EXPECT_THAT(all.out, HasSubstr("the baseline has only 12"));
  EXPECT_THAT(all.out, HasSubstr("base.json --repeat 17 --update"));
}

TEST_F(Check, RunsThatForeignClientsMeddledWithDecideNothing) {
  const std::uint16_t port = testing::free_ports(4);
  const std::string live = fmt::format(
      "cluster = {{ nodes = 4, start_port = {} }}\ngossip.interval = \"10ms\"\n"
      "publish = {{ versions = 3, interval = \"300ms\" }}\n",
      port);
  ASSERT_EQ(check({"--update", "--repeat", "1", "--world", "live"}, live).exit_code, 0);
  Process process({"check", directory_.path("it.toml"), "--baseline", baseline_, "--world", "live"});
  while (!testing::listens(port)) ASSERT_FALSE(process.has_ended());
  testing::ask(port, testing::put("777"));
  const Ended ended = process.wait();
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("external clients sent nodes 1 version"));
}

TEST_F(Check, TakesAsManyRunsAsTheBaselineHas) {
  update(kLossy, "30");
  EXPECT_EQ(checked({})["runs"], 30);
  EXPECT_EQ(checked({"--repeat", "20"})["runs"], 20);
  EXPECT_EQ(checked({"--repeat", "100"})["runs"], 30);
}

TEST_F(Check, ANewBoundIsToldAndNotJudged) {
  update();
  const std::string more = std::string(kLossy) + "[[expect]]\nthat = 'commit_rate(within = \"1s\") >= 50%'\n";
  const Json result = checked({}, more);
  EXPECT_EQ(metric(result, "commit_rate(within = \"1s\")").at("baseline"), nullptr);
  EXPECT_THAT(check({}, more).out, HasSubstr("expect.2.that was not set"));
}

TEST_F(Check, AnUpdateKeepsScenariosThatAreNotGiven) {
  update();
  const std::string before = text_of(baseline_);
  const std::string other = directory_.write("other.toml", kLossy);
  EXPECT_EQ(hearsay({"check", other, "--baseline", baseline_, "--update", "--repeat", "20"}).exit_code, 0);
  const Json both = Json::parse(text_of(baseline_));
  EXPECT_EQ(both["scenarios"].size(), 2U);
  EXPECT_EQ(both["scenarios"]["it"], Json::parse(before)["scenarios"]["it"]);
  EXPECT_EQ(both["scenarios"]["other"]["runs"], 20);
}

TEST_F(Check, AnUpdateIsTheSameWhateverTheJobs) {
  update();
  const std::string before = text_of(baseline_);
  EXPECT_EQ(check({"--update", "--repeat", "100", "--jobs", "1"}).exit_code, 0);
  EXPECT_EQ(text_of(baseline_), before);
}

TEST_F(Check, AnUndecidedExpectationIsLeftToRun) {
  const std::string it = "cluster.nodes = 4\nexpect = [{ that = 'commit_rate >= 99.9%' }]";
  update(it, "30");
  EXPECT_THAT(check({"--markdown=-"}, it).out, HasSubstr("to decide that; check only compares"));
}

TEST_F(Check, NothingUnsoundBecomesABaseline) {
  const std::string never =
      std::string(kLossy) + "[[fault]]\nname = \"late\"\nkind = \"drop\"\nprobability = 1\nat = \"5s\"\n";
  const Ended ended = check({"--update", "--repeat", "5"}, never);
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("this result cannot be a baseline: fault \"late\" never hit"),
                               HasSubstr("base.json was not written")));
  EXPECT_FALSE(std::filesystem::exists(baseline_));
  update();
  const std::string before = text_of(baseline_);
  EXPECT_THAT(check({"--update", "--repeat", "5"}, never).err, HasSubstr("base.json was not changed"));
  EXPECT_EQ(text_of(baseline_), before);
}

TEST_F(Check, AnInterruptedUpdateLeavesTheBaseline) {
  update();
  const std::string before = text_of(baseline_);
  Process process(
      {"check", directory_.write("it.toml", endless()), "--baseline", baseline_, "--update", "--repeat", "50"});
  process.wait_for("50 runs");
  process.signal(SIGINT);
  EXPECT_EQ(process.wait().exit_code, 130);
  EXPECT_EQ(text_of(baseline_), before);
}

TEST_F(Check, WhatCannotBeComparedIsRefused) {
  update();
  const std::vector<std::pair<std::vector<std::string>, std::string>> bad = {
      {{"--world", "live"}, "world is live and was sim in "},
      {{"--set", "cluster.nodes=11"}, "cluster.nodes is 11 and was 10 in "},
      {{"--set", "publish.versions=6"}, "publish.versions is 6 and was 5 in "},
      {{"--set", "cluster.commit=\"alive\""}, "cluster.commit is alive and was all in "},
      {{"--set", "name=\"else\""}, "has no scenario called \"else\"; --update adds it"},
      {{"--repeat", "0"}, "--repeat"},
      {{"--against", "other"}, "--against other: cannot be started"},
      {{"--against", "/bin/true"}, "--against /bin/true: is not a hearsay"},
      {{"--json", baseline_}, "base.json"},
  };
  for (const auto& [options, why] : bad) {
    const Ended ended = check(options);
    EXPECT_EQ(ended.exit_code, 64) << why;
    EXPECT_THAT(ended.err, HasSubstr(why));
    EXPECT_THAT(ended.out, IsEmpty()) << why;
  }
}

TEST_F(Check, ABadBaselineIsRefusedBeforeAnythingStarts) {
  const auto refused = [&](const std::vector<std::string>& options, const std::string& why) {
    const Ended ended = check(options);
    EXPECT_EQ(ended.exit_code, 64) << why;
    EXPECT_THAT(ended.err, HasSubstr(why));
    EXPECT_THAT(ended.out, IsEmpty()) << why;
  };
  refused({}, "base.json: no such file; --update writes it");
  directory_.write("base.json", "{\n  \"schema\": ");
  refused({}, "base.json:2:13: is not valid JSON");
  refused({"--update"}, "base.json:2:13: is not valid JSON");
  directory_.write("base.json", "{\"schema\": \"else/1\"}");
  refused({"--update"}, "schema: must be \"hearsay/baseline/13\", not \"else/1\"");
  baseline_ = directory_.path("no/base.json");
  refused({"--update"}, "no/base.json: cannot be written");
  baseline_ = directory_.path(".");
  refused({"--update"}, "must be a regular file");
  baseline_ = directory_.path("it.toml");
  refused({"--update"}, "it.toml: is a scenario file; give --baseline another file");
}

TEST_F(Check, ANameThatABaselineCannotHoldIsRefusedBeforeAnythingStarts) {
  const std::string file = directory_.write("\xff.toml", kLossy);
  const Ended ended = hearsay({"check", file, "--baseline", baseline_, "--update"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("a baseline can hold only names and values that are UTF-8"));
  EXPECT_THAT(ended.out, IsEmpty());
}

TEST_F(Check, ABaselineIsAFile) {
  baseline_ = "-";
  EXPECT_EQ(check({"--update"}).exit_code, 64);
}

TEST_F(Check, ScenariosOfOneNameAreRefused) {
  const std::string named = std::string("name = \"it\"\n") + kLossy;
  const std::string one = directory_.write("one.toml", named);
  const std::string two = directory_.write("two.toml", named);
  const Ended ended = hearsay({"check", one, two, "--baseline", baseline_, "--update"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("has the same name as " + one + ": \"it\""));
}

TEST_F(Check, ADryRunStartsNothing) {
  const Ended ended = check({"--update", "--dry-run"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, ContainsRegex("1000 runs, into[[:space:]]+" + baseline_ + "\n$"));
  EXPECT_THAT(text_of(baseline_), IsEmpty());
}

}  // namespace
}  // namespace hearsay::cli
