// `hearsay compare`: rows side by side, and exit codes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"
#include "tests/support/exact_binomial.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;
using Json = nlohmann::json;

constexpr const char* kFifty =
    "world = \"sim\"\ncluster.nodes = 50\npublish = { versions = 20, deadline = \"60s\", retry = false }\n";
constexpr const char* kWifi = "[[fault]]\nname = \"bad wifi\"\nkind = \"drop\"\nprobability = \"30%\"\n";

class Compare : public ::testing::Test {
 protected:
  Ended compare(std::vector<std::string> options, const std::string& text = kFifty) {
    options.insert(options.begin(), {"compare", directory_.write("it.toml", text)});
    return hearsay(options);
  }

  Json rows(std::vector<std::string> options, const std::string& text = kFifty) {
    options.insert(options.end(), {"--json", "-"});
    return Json::parse(compare(options, text).out);
  }

  Folder directory_;
};

// A correct program fails one row with probability 1e-7 at most, so all eight rows with 8e-7. The seeds are
// fixed, so the result is always the same.
TEST_F(Compare, StatisticsOfLossAgreeWithTheExactLawInEveryRow) {
  const Json all = rows({"--loss", "0..70%:10%", "--repeat", "60"});
  ASSERT_THAT(all, SizeIs(8));
  for (const Json& row : all) {
    const std::uint64_t committed = row["versions"]["committed"];
    const double p_value = testing::two_sided_p_value(committed, 1200, row["theory"]["commit_rate"]);
    EXPECT_GT(p_value, 1e-7) << row["settings"];
  }
}

TEST_F(Compare, AClearLossNeedsFewRuns_AndTheAdvisedOnesProveIt) {
  const std::string ten = "cluster.nodes = 10\npublish.versions = 20\n";
  EXPECT_THAT(compare({"--loss", "0,80%", "--repeat", "5"}, ten).out, HasSubstr("give --repeat 20 or more"));
  EXPECT_THAT(compare({"--loss", "0,80%", "--repeat", "20"}, ten).out, HasSubstr("worse: commits"));
}

TEST_F(Compare, RowsHaveTheirSettingsAndAreSetAgainstTheFirst) {
  const Json all =
      rows({"--vary", "gossip.fanout=3,2", "--vary", "fault.bad wifi.probability=0,60%", "--repeat", "20"},
           std::string(kFifty) + kWifi);
  ASSERT_THAT(all, SizeIs(4));
  EXPECT_EQ(all[0]["settings"], (Json{{"gossip.fanout", "3"}, {"fault.bad wifi.probability", "0"}}));
  EXPECT_EQ(all[3]["settings"], (Json{{"gossip.fanout", "2"}, {"fault.bad wifi.probability", "60%"}}));
  EXPECT_EQ(all[0]["reference"], true);
  EXPECT_EQ(all[0]["versus_reference"], nullptr);
  const Json& worst = all[3]["versus_reference"];
  EXPECT_LT(worst["commit_rate"]["high"], 0);
  EXPECT_LE(worst["commit_rate"]["low"], worst["commit_rate"]["difference"]);
  EXPECT_EQ(worst["standing"], "worse");
  EXPECT_EQ(all[3]["schema"], "hearsay/result/1");
}

// The two rows differ only in their names, so they must make the same draws.
TEST_F(Compare, RowsShareTheirDraws) {
  const Json all = rows({"--vary", "name=a,b", "--loss", "50%", "--repeat", "20"});
  ASSERT_THAT(all, SizeIs(2));
  EXPECT_EQ(all[0]["learned_digest"], all[1]["learned_digest"]);
  EXPECT_NE(all[0]["learned_digest"], nullptr);
  EXPECT_EQ(all[1]["versus_reference"]["commit_rate"]["difference"], 0);
  EXPECT_EQ(all[1]["versus_reference"]["standing"], "undecided");
}

TEST_F(Compare, AnotherReferenceCanBeNamed) {
  const Json all = rows({"--vary", "gossip.fanout=2,3", "--loss", "0,50%", "--reference", "gossip.fanout=3",
                         "--reference", "fault.loss.probability=50%", "--repeat", "20"});
  EXPECT_EQ(all[3]["reference"], true);
  EXPECT_EQ(all[0]["reference"], false);
  EXPECT_EQ(compare({"--loss", "0,50%", "--reference", "fault.loss.probability=10%"}).exit_code, 64);
  const Ended ended =
      compare({"--vary", "gossip.fanout=2,3", "--loss", "0,50%", "--reference", "gossip.fanout=3"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("2 rows have this name"), HasSubstr("\"gossip.fanout=2\"")));
}

TEST_F(Compare, FilesAreComparedUnderTheSeedOfTheFirst) {
  const std::string one = directory_.write("one.toml", std::string("seed = 5\n") + kFifty);
  const std::string two = directory_.write("two.toml", std::string("seed = 9\n") + kFifty + kWifi);
  const Ended ended = hearsay({"compare", one, two, "--repeat", "20", "--json", "-"});
  const Json all = Json::parse(ended.out);
  ASSERT_THAT(all, SizeIs(2));
  EXPECT_EQ(all[1]["seed"], 5);
  EXPECT_EQ(all[1]["scenario"], "two");
  EXPECT_THAT(ended.err, HasSubstr("scenario"));
}

TEST_F(Compare, AFaultCalledLossIsVariedWhereThereIsOne) {
  const Json all =
      rows({"--loss", "0,100%", "--repeat", "20"},
           std::string(kFifty) + "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = 1\nto = 3\n");
  EXPECT_EQ(all[1]["versions"]["never_entered"], 0);
  EXPECT_EQ(all[1]["versions"]["lost"], all[1]["versions"]["published"]);
  EXPECT_THAT(all[1]["faults"], SizeIs(1));
  EXPECT_EQ(all[1]["theory"], nullptr);
}

TEST_F(Compare, TheTableHasARowASetting) {
  const Ended ended = compare({"--loss", "0,70%"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("loss "), HasSubstr("reached no"), HasSubstr("msgs/version"),
                               HasSubstr("worse"), HasSubstr("99.99%")));
  EXPECT_THAT(ended.err, IsEmpty());
}

TEST_F(Compare, TheFirstLineSaysOnlyWhatHoldsOfAllRows) {
  const auto first_line = [&](const std::vector<std::string>& options) {
    return lines_of(compare(options).out).at(0);
  };
  EXPECT_EQ(first_line({"--vary", "gossip.fanout=2,3", "--dry-run"}),
            "2 rows, seed 1, world sim, 20 versions");
  EXPECT_EQ(first_line({"--vary", "publish.versions=5,10", "--dry-run"}), "2 rows, seed 1, world sim");
  EXPECT_EQ(first_line({"--vary", "world=live,sim", "--vary", "seed=1,2", "--dry-run"}),
            "4 rows, 20 versions");
}

TEST_F(Compare, CsvAndMarkdownHaveTheSameRows) {
  const std::string csv = directory_.path("out.csv");
  const std::string markdown = directory_.path("out.md");
  compare({"--loss", "0,70%", "--repeat", "20", "--csv", csv, "--markdown", markdown});
  const auto lines = lines_of(text_of(csv));
  ASSERT_THAT(lines, SizeIs(3));
  EXPECT_THAT(lines[0], StartsWith("scenario,fault.loss.probability,world,runs,versions,commit_rate,"));
  EXPECT_THAT(lines[2], StartsWith("it,70%,sim,"));
  EXPECT_THAT(text_of(markdown), AllOf(HasSubstr("| loss | "), HasSubstr("| 70% | ")));
}

TEST_F(Compare, MeasuresAndJudgesOnlyAsAGate) {
  EXPECT_EQ(compare({"--loss", "0,70%", "--repeat", "20"}).exit_code, 0);
  EXPECT_EQ(compare({"--loss", "0,70%", "--repeat", "100", "--gate"}).exit_code, 1);
  EXPECT_EQ(compare({"--loss", "0,0.01%", "--repeat", "100", "--gate"}).exit_code, 0);
  const std::string demanding = std::string(kFifty) + "[[expect]]\nthat = \"commit_rate >= 99%\"\n";
  EXPECT_EQ(compare({"--loss", "0,0.01%", "--repeat", "1", "--gate"}, demanding).exit_code, 2);
}

TEST_F(Compare, AGateHoldsRowsToNewExpectationsToo) {
  const std::string plain = directory_.write("plain.toml", kFifty);
  const std::string one =
      directory_.write("one.toml", std::string(kFifty) + "expect = [{ that = \"messages.sent <= 9\" }]\n");
  const Ended ended = hearsay({"compare", plain, one, "--repeat", "50", "--gate"});
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("worse than the reference row: messages.sent <= 9"));
}

TEST_F(Compare, AGateFailsIfRowsFailAnExpectationThoughNoneIsWorse) {
  const auto gate = [&](const std::string& expectation) {
    const std::string one =
        directory_.write("one.toml", std::string(kFifty) + "expect = [{ " + expectation + " }]\n");
    return hearsay({"compare", one, one, "--repeat", "20", "--gate", "--junit", directory_.path("it.xml")});
  };
  const Ended ended = gate("that = 'messages.sent <= 9'");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("messages.sent <= 9 does not hold: it is 15060"));
  EXPECT_THAT(text_of(directory_.path("it.xml")), AllOf(HasSubstr("name=\"messages.sent &lt;= 9\""),
                                                     HasSubstr("<failure"), HasSubstr("nothing is worse")));
  EXPECT_EQ(gate("that = 'messages.sent <= 9', severity = 'warn'").exit_code, 0);
}

TEST_F(Compare, TheWinnerIsBetterThanEveryOtherRow) {
  const auto winners = [&](const std::string& losses) {
    std::vector<bool> all;
    for (const auto& row :
         nlohmann::json::parse(compare({"--loss", losses, "--repeat", "30", "--json", "-"}).out))
      all.push_back(row["winner"].get<bool>());
    return all;
  };
  EXPECT_EQ(winners("20%,0,25%"), std::vector({false, true, false}));
  EXPECT_EQ(winners("70%,0,0.01%"), std::vector({false, false, false})) << "two rows are as good";
}

TEST_F(Compare, ADifferenceHasLimitsEvenAfterOneRun) {
  const auto rows = nlohmann::json::parse(compare({"--loss", "0,1%", "--repeat", "1", "--json", "-"}).out);
  const auto& rate = rows[1]["versus_reference"]["commit_rate"];
  ASSERT_EQ(rate["difference"], 0);
  const double margin = 1 - rows[0]["commit_rate"]["low"].get<double>();
  EXPECT_DOUBLE_EQ(rate["low"].get<double>(), -margin);
  EXPECT_DOUBLE_EQ(rate["high"].get<double>(), margin);
}

// The second row is much worse, but three runs are too few to prove it.
TEST_F(Compare, AGateWithTooFewRunsIsNoPass) {
  const Ended ended = compare({"--loss", "0,70%", "--repeat", "3", "--gate"});
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("too few runs to tell better from worse: give --repeat "));
}

TEST_F(Compare, BadInputEndsWith64AndStartsNothing) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> bad = {
      {{}, "there is nothing to compare"},
      {{"--vary", "gossip.fanout=3"}, "there is nothing to compare"},
      {{"--vary", "gossip.fanot=3,4"}, "did you mean \"fanout\"?"},
      {{"--vary", "gossip.fanout=3,none"}, "--set gossip.fanout=none"},
      {{"--vary", "fault.x.probability=0,1"}, "no fault is called \"x\""},
      {{"--vary", "gossip.fanout"}, "write KEY=VALUE,VALUE,…"},
      {{"--loss", "0,2"}, "\"2\" is not a fraction"},
      {{"--loss", "0..70%"}, "write a range as FROM..TO:STEP"},
      {{"--vary", "gossip.fanout=2,3", "--vary", "gossip.fanout=4,5"}, "varied twice"},
      {{"--loss", "0,10%", "--repeat", "0"}, "--repeat"},
  };
  for (const auto& [options, why] : bad) {
    const Ended ended = compare(options);
    EXPECT_EQ(ended.exit_code, 64) << why;
    EXPECT_THAT(ended.err, HasSubstr(why));
    EXPECT_THAT(ended.out, IsEmpty()) << why;
  }
}

TEST_F(Compare, ADryRunStartsNothing) {
  const Ended ended = compare({"--loss", "0,10%", "--dry-run"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(lines_of(ended.out), SizeIs(1));
}

// ^C comes while the first of two rows runs. The partial result is written, without a comparison.
TEST_F(Compare, AnInterruptionWritesWhatThereIs) {
  const std::string json = directory_.path("out.json");
  Process process(
      {"compare", directory_.write("it.toml", endless()), "--world", "live", "--loss", "0,10%", "--json", json});
  process.wait_for("2 rows");
  process.signal(SIGINT);
  EXPECT_EQ(process.wait().exit_code, 130);
  const Json all = Json::parse(text_of(json));
  ASSERT_TRUE(all.is_array());
  for (const Json& row : all) EXPECT_EQ(row["interrupted"], true);
}

}  // namespace
}  // namespace hearsay::cli
