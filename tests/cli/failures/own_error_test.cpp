// A failing result begins with what the program said, and has no false sentence.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <filesystem>

#include "runner/load.hpp"
#include "runner/local.hpp"
#include "tests/cli/complaining.hpp"
#include "triage/recorded_run.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class OwnError : public Complaining {};

TEST_F(OwnError, TheTracebackOfAThreadComesFirst_AndTheResultFitsAScreen) {
  std::string faults = "fault = [\n";
  for (int i = 0; i < 30; ++i)
    faults += fmt::format("{{ name = 'lag {}', kind = 'delay', delay = '1ms' }},\n", i);
  const Ended ended = run("thread", faults + "]");
  EXPECT_EQ(ended.exit_code, 1);
  const std::vector<std::string> lines = lines_of(ended.out);
  EXPECT_LE(lines.size(), 40U) << ended.out;
  EXPECT_THAT(lines.at(2), HasSubstr("Node 1 logged this at"));
  EXPECT_LT(ended.out.find("| TypeError: 'NoneType'"), ended.out.find("Expectations"));
  EXPECT_THAT(ended.out, AllOf(HasSubstr("--details shows 27 more faults"), Not(HasSubstr("crashes == 0"))));
}

TEST_F(OwnError, AnErrorThatTheFailingNodeRepeatsIsQuoted_AndTheRunsAreCounted) {
  EXPECT_THAT(
      run("deaf", "", {"--repeat=2"}).out,
      AllOf(ContainsRegex("Node 1 logged [0-9]+ lines such as this \\(seed 1\\):\n  \\| ERROR cannot decode"),
            HasSubstr("2 of 2 runs failed")));
}

TEST_F(OwnError, AStackIsQuotedWithTheReasonBeforeIt) {
  EXPECT_THAT(run("stack").out, HasSubstr("  | TypeError: no meta\n  |     at merge (/app/n.js:3:9)\n"));
}

TEST_F(OwnError, TryQuotesItBeforeTheStory) {
  describe("thread");
  const std::string out = here({"try", "--only=calm", "it.toml"}).out;
  EXPECT_LT(out.find("| TypeError: 'NoneType'"), out.find("The smallest run")) << out;
}

TEST_F(OwnError, CompareBlamesNoFaultThatItHasNotTested) {
  describe("deaf");
  EXPECT_THAT(here({"compare", "it.toml", "--loss=20%,30%", "--repeat=2"}).out,
              AllOf(HasSubstr("node 1 lacks write"), Not(HasSubstr("\"loss\" dropped"))));
}

TEST_F(OwnError, NothingSurvivesAPowerLossInMemory) {
  const std::string out = run("none", R"(expect = [{ that = "unsynced == 0" }]
fault = [{ kind = "power-off", nodes = 1, at = "2s", restart_after = "1s" }])",
                              {"--details"})
                              .out;
  EXPECT_THAT(out,
              AllOf(HasSubstr("with durable = false, a node may lose"), Not(HasSubstr("✓  data survives"))));
}

TEST_F(OwnError, NoOutputReplacesAModuleOfTheProgram) {
  directory_.write("module.py", "x = 1\n");
  EXPECT_EQ(run("none", "", {"--json=module.py"}).exit_code, 64);
  EXPECT_EQ(file("module.py"), "x = 1\n");
}

TEST_F(OwnError, AKeptRunSaysIfAVariableOfItsNodesDiffers) {
  ASSERT_EQ(run("none", "", {"--keep=kept"}).exit_code, 0);
  const auto notice_with = [this](const std::string& variable) {
    return hearsay({"run", "kept/scenario.toml"},
                   {.environment = {variable}, .directory = directory_.path("")})
        .err;
  };
  EXPECT_THAT(notice_with("PYTHONPATH=/other"), HasSubstr("differs from that of the kept run"));
  EXPECT_THAT(notice_with("EDITOR=other"), Not(HasSubstr("differs")));
}

TEST_F(OwnError, KeepSavesTheLogsOfAClusterThatDeliversNothing) {
  const Ended ended = run("shy", "", {"--keep=kept"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("run.age"));
  EXPECT_TRUE(std::filesystem::exists(directory_.path("kept/n0.log")));
  EXPECT_THAT(file("kept/error.txt"), HasSubstr("nothing was delivered"));
  describe("none", "nodes.read = { log = '^never ([0-9]+)' }");
  EXPECT_EQ(here({"try", "--keep=tried", "it.toml"}).exit_code, 69);
  EXPECT_THAT(file("tried/n0.log"), HasSubstr("listening"));
}

TEST_F(OwnError, ALogOfTheWholeStateDeliversNothingTwice) {
  const Ended ended = run("dumps");
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, AllOf(Not(HasSubstr("delivered write")), Not(HasSubstr("skipped"))));
}

TEST_F(OwnError, ARefusedBaselineNamesTheCrashes) {
  describe("aborts", "fault = [{ kind = 'pause', nodes = 1, at = '30s', for = '1s' }]");
  const Ended ended = here({"check", "it.toml", "--update", "--repeat=2"});
  EXPECT_THAT(ended.out + ended.err, HasSubstr("nodes crashed in 2 of 2 runs"));
}

TEST_F(OwnError, AGatewayIsNotBlamedForWhatNobodyReadsThere) {
  const Ended ended = run(
      "none", R"(fault = [{ name = "cut", kind = "drop", probability = 1, from = 0, at = "1.5s", for = "2s" }]
nodes.write = false
[[nodes.group]]
name = "gate"
nodes = 0
command = 'python3 it.py gateway {address} {port} {peer}'
write = { send = "{version}\n", match = '^ok' }
read = false
)");
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("\"cut\" dropped"), Not(HasSubstr("no read showed it there"))));
}

TEST_F(OwnError, TryDoesNotShrinkToAClusterThatCannotPass) {
  describe("none");
  directory_.write("base.toml", R"(cluster.nodes = 3
[nodes]
command = "python3 it.py none {address} {port} {peer}"
port = 7000
invariants.all = { run = "test {count} -ge 3 && for peer in {peer}; do timeout 1 bash -c \"echo >/dev/tcp/$peer/7000\" || exit 1; done" }
)");
  const Ended ended = here({"try", "--only=dead machine", "base.toml"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, Not(HasSubstr("fails without any fault")));
}

TEST_F(OwnError, TheAdviceForAWriteWithoutAnAnswerWorks) {
  constexpr const char* kCommand = R"(run = "bash -c 'echo {version} >/dev/tcp/{address}/{port}'")";
  EXPECT_THAT(run("silent", R"(nodes.write = { send = "{version}\n" })").err, HasSubstr(kCommand));
  EXPECT_EQ(run("silent", fmt::format("nodes.write = {{ {} }}", kCommand)).exit_code, 0);
}

TEST_F(OwnError, ASlowClusterIsToldOfStartWithin) {
  EXPECT_THAT(run("none", "nodes.ready = { log = 'never' }").err, HasSubstr("raise \"start_within\""));
}

TEST_F(OwnError, ABusyLoopWarns_AndCountsAsWork) {
  const Ended ended = run("busy");
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, ContainsRegex("node 1 was in a busy loop .* called .*select"));
  EXPECT_EQ(run("busy", "clients.budget = 2000").exit_code, 2);
  EXPECT_EQ(run("none", "clients.budget = 2000").exit_code, 0);
}

TEST_F(OwnError, NoOutputReplacesTheProgram) {
  describe("none");
  const std::string program = file("it.py");
  for (const char* command : {"run", "compare", "try"}) {
    std::vector<std::string> words = {command, "--json=it.py", "it.toml"};
    if (words[0] == "compare") words.emplace_back("--loss=0,10%");
    EXPECT_THAT(here(words).err, HasSubstr("the output would replace it")) << command;
  }
  EXPECT_EQ(file("it.py"), program);
}

TEST_F(OwnError, TryTimesAnActionWithoutMembers) {
  describe("none", R"(nodes.actions.flush = { send = "flush\n", match = '^ok', within = "1s" })");
  EXPECT_EQ(here({"try", "--only=timed actions", "it.toml"}).exit_code, 0);
}

TEST_F(OwnError, MessagesHaveTheNameOfAHighPort) {
  describe("none",
           "nodes.port = 60999\nnodes.invariants.up = { run = \"for peer in {peer}; do bash -c \\\"echo "
           ">/dev/tcp/$peer/60999\\\"; done\" }");
  ASSERT_EQ(here({"run", "it.toml", "--keep=kept"}).exit_code, 0);
  for (const std::string& line : lines_of(file("kept/messages.jsonl")))
    EXPECT_THAT(nlohmann::json::parse(line)["type"].get<std::string>(), HasSubstr(" 60999"));
}

TEST_F(OwnError, TheErrorOfAnOldBuildHasNoEscapes) {
  describe("none");
  directory_.write("old.py", "print('unknown argument')\nprint('usage: old')\nraise SystemExit(2)");
  const Ended ended = here({"compare", "it.toml", "--against=old.py", "--repeat=1"});
  EXPECT_THAT(ended.out + ended.err, AllOf(HasSubstr("unknown argument"), Not(HasSubstr("\\n"))));
}

TEST_F(OwnError, ThePageSaysWhichFaultsItHasNotTried) {
  std::string text = "world = 'sim'\ncluster.nodes = 20\nexpect = [{ that = 'lost == 0' }]\nfault = [\n";
  for (int i = 0; i < 40; ++i)
    text += fmt::format("{{ name = 'loss {}', kind = 'drop', probability = '3%' }},\n", i);
  const scenario::Scenario scenario = runner::load_text(text + "]", "it.toml", {});
  runner::LocalRunner local;
  const page::SuggestionSet remedies =
      triage::suggestions_for(local, scenario, *triage::record_run(local, scenario).outcome);
  EXPECT_EQ(
      std::ranges::count_if(remedies.all, [](const auto& each) { return each.with.starts_with("without"); }),
      10);
  EXPECT_THAT(remedies.left_out, HasSubstr("of 40 faults, the page has tried to leave out only the 10"));
}

}  // namespace
}  // namespace hearsay::cli
