// A red `check` says what went wrong, and soon.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

/// Three nodes of a small server. The settings of a test stand for its change.
class RedCheck : public ::testing::Test {
 protected:
  RedCheck() {
    std::filesystem::create_symlink(std::filesystem::path(HEARSAY_PROGRAM).replace_filename("beacon"),
                                    directory_.path("beacon"));
    std::filesystem::create_directory(directory_.path("suite"));
  }

  void add(const std::string& name, const std::string& keys) const {
    directory_.write("suite/" + name + ".toml",
                     "extends = '" HEARSAY_SOURCE_DIR
                     "/tools/study/beacon/beacon.toml'\n"
                     "nodes.command = './beacon {salt} {timeout} {tries} {resend} {address} {peer}'\n"
                     "cluster.commit = 'alive'\npublish.versions = 5\nrun.first_runs = 6\n" +
                         keys + '\n');
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=80"}, .directory = directory_.path("")});
  }

  Ended check(std::vector<std::string> options) const {
    options.insert(options.begin(), {"check", "suite"});
    return here(options);
  }

  void measure_baseline(std::vector<std::string> options = {}) const {
    options.insert(options.end(), {"--update", "--repeat=24"});
    ASSERT_EQ(check(options).exit_code, 0);
  }

  static std::string on_one_line(const std::string& text) {
    return std::regex_replace(text, std::regex("\\s+"), " ");
  }

  /// Runs the command after "Worst run".
  Ended worst_run_of(const Ended& checked) const {
    std::smatch line;
    EXPECT_TRUE(std::regex_search(checked.out, line, std::regex("Worst run +\\S+ (.*)"))) << checked.out;
    const std::string command = line[1];
    const std::regex word("'([^']*)'|(\\S+)");
    std::vector<std::string> words;
    for (auto each = std::sregex_iterator(command.begin(), command.end(), word);
         each != std::sregex_iterator(); ++each)
      words.push_back((*each)[1].str() + (*each)[2].str());
    return here(words);
  }

  static constexpr const char* kDeath = "fault = [{ kind = 'power-off', nodes = 2, at = '2s' }]";
  static constexpr const char* kLoss = "fault = [{ kind = 'drop', probability = '40%', for = '6s' }]";

  Folder directory_;
};

TEST_F(RedCheck, BeginsWithASentence_AndItsWorstRunFailsByThatMetric) {
  add("death", kDeath);
  add("calm", "");
  measure_baseline({"--set=nodes.values.timeout=4000"});
  const Ended red = check({"--set=nodes.values.timeout=9000", "--json=result.json"});
  ASSERT_EQ(red.exit_code, 1) << red.out << red.err;
  EXPECT_THAT(on_one_line(red.out),
              ContainsRegex("baseline.json ✗ In \"death\", failure detection time grew from 3[.0-9]*s in the "
                            "baseline to 8[.0-9]*s. In one run, it was 9[.0-9]*s: .* node 2 off at 2s, and "
                            "node . saw that last"));
  EXPECT_THAT(red.out, HasSubstr("1 of 2 scenarios regressed; 1 not finished"));
  EXPECT_EQ(nlohmann::json::parse(text_of(directory_.path("result.json")))[0]["runs"], 2);

  const Ended worst = worst_run_of(red);
  EXPECT_EQ(worst.exit_code, 1);
  EXPECT_THAT(worst.out, ContainsRegex("✗  failure detection time +detection <= [34]"));
}

TEST_F(RedCheck, OffersToAcceptBesideAnUnfinishedScenarioWhoseFaultHasNotHit) {
  add("death", kDeath);
  add("rare", "fault = [{ kind = 'drop', probability = '1%', for = '1s' }]");
  measure_baseline({"--set=nodes.values.timeout=4000"});
  const Ended red = check({"--set=nodes.values.timeout=9000", "--json=result.json"});
  EXPECT_THAT(text_of(directory_.path("result.json")), HasSubstr("never hit"));
  EXPECT_THAT(red.out, AllOf(HasSubstr("1 not finished"), HasSubstr("\nAccept ")));
}

TEST_F(RedCheck, ADeathThatNobodyNoticedIsCalledSo_AndHidesNoMeasuredTime) {
  add("death", kDeath);
  add("restart",
      "fault = [{ kind = 'kill', nodes = 2, at = '2s', restart_after = '7s', state = 'keep' }]\n"
      "nodes.durable = false");
  measure_baseline({"--set=nodes.values.timeout=4000"});
  const Ended red = check({"--set=nodes.values.timeout=15000", "--repeat=12"});
  EXPECT_THAT(red.out,
              AllOf(ContainsRegex("death +failure detection time +3[.0-9]*s +14[.0-9]*s +\\+[0-9]+%\n"),
                    ContainsRegex("restart +failure detection time +3[.0-9]*s +>7s +worse\n"),
                    Not(HasSubstr("no longer checked"))));
}

TEST_F(RedCheck, APauseThatNobodyNoticedIsCalledSo) {
  add("pause", "fault = [{ kind = 'pause', nodes = 2, at = '3s', for = '32s' }]");
  measure_baseline({"--set=nodes.values.timeout=4000"});
  EXPECT_THAT(on_one_line(check({"--set=nodes.values.timeout=60000"}).out),
              HasSubstr("to 32s: no node noticed that node 2 was paused from 3s to 35s"));
}

TEST_F(RedCheck, TheStoryHasAllFaults_AndItsRunPassesWithTheOldBuild) {
  add("three",
      "fault = [{ name = 'loss', kind = 'drop', probability = '30%' }, { name = 'lag', kind = 'delay', delay "
      "= "
      "'20ms' },\n{ name = 'freeze', kind = 'pause', nodes = '*', at = '1.1s', for = '100ms', every = '1s', "
      "limit = 30 }]\n"
      "nodes.values = { tries = 30, timeout = 60000 }");
  measure_baseline({"--set=nodes.values.resend=100"});
  const Ended red = check({"--set=nodes.values.resend=3000"});
  EXPECT_THAT(on_one_line(red.out),
              ContainsRegex("In one run, node . took write . .* Meanwhile, \"freeze\" paused "
                            "node .*; \"loss\" dropped .*; \"lag\" was active"));
  EXPECT_EQ(worst_run_of(red).exit_code, 1);
  Ended taken_back = red;
  taken_back.out = std::regex_replace(red.out, std::regex("resend=3000"), "resend=100");
  EXPECT_EQ(worst_run_of(taken_back).exit_code, 0);
}

TEST_F(RedCheck, TheStoryLeavesOutAFaultOnOtherNodes) {
  add("far",
      "cluster.nodes = 4\nrun.age = '0s..2m'\nnodes.values = { tries = 30, timeout = 60000 }\n"
      "fault = [{ name = 'deaf', kind = 'drop', probability = '100%', to = 3, for = '2s' },\n"
      "{ name = 'mute', kind = 'drop', probability = '100%', from = 3, for = '2s' },\n"
      "{ name = 'lag', kind = 'delay', delay = '1ms', from = 1, to = 0 }]");
  measure_baseline({"--set=publish.versions=1", "--set=nodes.values.resend=100"});
  const std::string red =
      on_one_line(check({"--set=publish.versions=1", "--set=nodes.values.resend=6000"}).out);
  EXPECT_THAT(red, AllOf(HasSubstr("\"deaf\" dropped"), HasSubstr("\"mute\" dropped"),
                         Not(HasSubstr("\"lag\" was active"))));
}

TEST_F(RedCheck, ABaselineOfAnotherReleaseMayBeTheCause) {
  add("calm", "");
  add("death", kDeath);
  measure_baseline({"--set=nodes.values.timeout=4000"});
  directory_.write("baseline.json",
                   std::regex_replace(text_of(directory_.path("baseline.json")),
                                      std::regex("\"hearsay [^\"]*\""), "\"hearsay 0.1.0\""));
  EXPECT_THAT(on_one_line(check({"--set=nodes.values.timeout=9000"}).out),
              HasSubstr("another release measured the baseline, so Hearsay itself may be the cause"));
}

/// With the barrier, no run goes on until eight have begun. Fewer workers would hang.
TEST_F(RedCheck, EightWorkersShareTheFirstRuns_AndGiveTheResultOfOne) {
  for (const std::string length : {"1s", "2s", "3s"})  // Equal runs would wait for each other's folder.
    add(length, "run.length = '" + length + "'");
  add("death", kDeath);
  measure_baseline({"--set=nodes.values.timeout=4000", "--set=nodes.shared=."});
  const Ended together = check({"--jobs=8", "--set=nodes.values.timeout=4000", "--set=nodes.shared=.",
                                "--set=nodes.command=if [ {id} = 0 ]; then echo >>begun; until [ $(wc -l "
                                "<begun) -ge 8 ]; do :; done; fi; "
                                "exec ./beacon {salt} {timeout} {tries} {resend} {address} {peer}"});
  EXPECT_EQ(together.exit_code, 0) << together.out;
  for (const std::string timeout : {"4000", "9000"})
    EXPECT_EQ(
        check({"--jobs=8", "--set=nodes.values.timeout=" + timeout, "--set=nodes.shared=.", "--json=-"}).out,
        check({"--jobs=1", "--set=nodes.values.timeout=" + timeout, "--set=nodes.shared=.", "--json=-"}).out);
}

TEST_F(RedCheck, AnUpdateWarnsOfTooFewRunsBeforeItMakesThem) {
  add("calm", "");
  EXPECT_THAT(check({"--update", "--repeat=2"}).err,
              HasSubstr("a check needs a baseline of 17 runs to pass, and this one has 2"));
}

TEST_F(RedCheck, OnlyTheFirstRunsWaitInFullForANewFailure) {
  add("loss", kLoss + std::string("\nclients.quiet = '6m'\nexpect = [{ that = 'missing == 0' }]"));
  measure_baseline({"--set=nodes.values.tries=30"});
  const Ended red = check({"--set=nodes.values.tries=1", "--repeat=12", "--json=result.json"});
  ASSERT_EQ(red.exit_code, 1) << red.out << red.err;
  EXPECT_THAT(on_one_line(red.out), ContainsRegex("runs have this failure \\(10 of them after a shortened "
                                                  "wait\\), and none in the baseline: node . lacks"));
  std::istringstream lines(red.out);
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with("  ✗  loss")) {
      EXPECT_THAT(line, ContainsRegex("(new|more|worse|%|pt)$"));
    }
  const double minutes =
      nlohmann::json::parse(text_of(directory_.path("result.json")))[0]["duration_ms"].get<double>() / 60'000;
  EXPECT_GT(minutes, 6);
  EXPECT_LT(minutes, 12 * 6 / 2);
}

TEST_F(RedCheck, NamesThePortAndTheTimeOfMoreTraffic) {
  add("cut", "fault = [{ kind = 'partition', between = [2, '*'], at = '8s', for = '1s' }]");
  measure_baseline({"--set=nodes.values.resend=100"});
  const Ended red = check({"--set=nodes.values.resend=100", "--set=nodes.values.tries=20"});
  EXPECT_THAT(
      on_one_line(red.out),
      ContainsRegex(
          "✗ In \"cut\", [a-z]+ under load grew .*: before the faults, traffic on UDP port 7000 grew from"));
  EXPECT_EQ(worst_run_of(red).exit_code, 1);
}

TEST_F(RedCheck, ALimitOnTrafficEndsARunAsAStorm_AlsoInTheWaitForItsAge) {
  add("calm", "");
  for (const auto& [age, words] :
       {std::pair("0s", "packets in [.0-9]+s, so"), std::pair("60s", "before any write or fault, so")}) {
    const Ended ended =
        here({"run", "suite", "--set=clients.traffic_limit=60", std::string("--set=run.age=") + age});
    EXPECT_EQ(ended.exit_code, 2);
    EXPECT_THAT(on_one_line(ended.out),
                AllOf(ContainsRegex(words), HasSubstr("a traffic storm has ended the run"),
                      Not(HasSubstr("budget"))));
  }
}

TEST_F(RedCheck, MoreTrafficFails_AndTheGainStandsBesideIt) {
  const std::string cluster =
      "cluster.nodes = 12\ngossip = { protocol = 'push-pull', fanout = 3 }\npublish = { versions = 10, "
      "interval = '200ms', deadline = '20s' }\nnetwork.latency = '1ms..5ms'\n";
  directory_.write("suite/loss.toml", cluster + "fault = [{ kind = 'drop', probability = '20%' }]");
  directory_.write("suite/pause.toml",
                   cluster + "fault = [{ kind = 'pause', nodes = 11, at = '10ms', for = '4s' }]");
  ASSERT_EQ(check({"--update", "--repeat=100"}).exit_code, 0);
  const Ended traded = check({"--set=gossip.fanout=4"});
  EXPECT_EQ(traded.exit_code, 1);
  EXPECT_THAT(on_one_line(traded.out),
              AllOf(HasSubstr("messages per run grew from"), HasSubstr("✓ loss p50 latency")));
}

}  // namespace
}  // namespace hearsay::cli
