// The job of "Guard CI": `init` writes a suite, and `check` is red only for a regression.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "cli/input/started_program.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class StandardJob : public ::testing::Test {
 protected:
  StandardJob() {
    std::filesystem::create_symlink(std::filesystem::path(HEARSAY_PROGRAM).replace_filename("beacon"),
                                    directory_.path("beacon"));
    describe("0 4000");
  }

  void describe(const std::string& salt_and_timeout) const {
    directory_.write("server.toml",
                     "extends = '" HEARSAY_SOURCE_DIR
                     "/tools/study/beacon/beacon.toml'\nfault = [{ kind = 'kill', nodes = '*' }]\n"
                     "nodes.command = 'SALT={salt}{timeout} ./beacon " +
                         salt_and_timeout + " {tries} {resend} {address} {peer}'");
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=200"}, .directory = directory_.path("")});
  }
  Ended init() const { return here({"init", "--node=server.toml", "--with=standard", "suite"}); }
  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }

  Folder directory_;
};

TEST_F(StandardJob, AWriteFallsIntoThePowerBlip) {
  directory_.write("forgetful.py", text_of(HEARSAY_SOURCE_DIR "/tests/programs/forgetful.py"));
  directory_.write("it.toml", text_of(HEARSAY_SOURCE_DIR "/tests/support/released/unnoticed.toml"));
  const auto run = [this](const std::string& test) {
    EXPECT_EQ(here({"init", "--node=it.toml", "--with=" + test, test + ".toml"}).exit_code, 0);
    return here({"run", test + ".toml", "--repeat=1", "--csv=writes.csv"}).out;
  };
  EXPECT_THAT(run("power-blip"), HasSubstr("At 4.57s: cut the power of node 2. Start again after 100ms"));
  EXPECT_THAT(file("writes.csv"), ContainsRegex(",committed,46[0-9][0-9][.,]"));
  // The suite fits the times to the server.
  EXPECT_THAT(run("one-link-blip"), HasSubstr("cut the power of node 2. Start again after 200ms"));
}

TEST_F(StandardJob, IsRedForARegression_AndGreenForAHarmlessChange) {
  EXPECT_THAT(init().out, AllOf(HasSubstr("created 19 scenarios"),
                                ContainsRegex("A check of a refactoring takes about .* of processor time"),
                                Not(HasSubstr("Polling")), HasSubstr("left out: it needs at least 4 members"),
                                HasSubstr(" check suite --against ../base\n")));
  EXPECT_THAT(file("suite/loss.toml"),
              AllOf(HasSubstr("extends = \"../server.toml\""), HasSubstr("protocol = \"ip\""),
                    HasSubstr("age = \"0s..30s\""), Not(HasSubstr("command"))));
  EXPECT_THAT(file("suite/empty-folder.toml"), HasSubstr("state = \"wipe\""));
  const auto check = [this](std::vector<std::string> words) {
    words.insert(words.begin(), {"check", "suite/dead-machine.toml", "suite/partition.toml"});
    return here(words);
  };
  ASSERT_EQ(check({"--update", "--repeat=30"}).exit_code, 0);
  describe("1 4000");
  EXPECT_EQ(check({}).exit_code, 0);
  describe("0 8000");
  const Ended red = check({"--markdown=summary.md"});
  EXPECT_EQ(red.exit_code, 1);
  for (const std::string& text : {red.out, file("summary.md")})
    EXPECT_THAT(text, AllOf(ContainsRegex("detection time [ |]*3[.0-9]*s[ |]*7[.0-9]*s"),
                            HasSubstr("1 of 2 scenarios regressed; 1 not finished"),
                            HasSubstr("run suite/dead-machine.toml"),
                            HasSubstr("--baseline baseline.json --update")));

  // An added scenario hides no regression, and an update tells what it accepts.
  const Ended added = check({"suite/loss.toml"});
  EXPECT_EQ(added.exit_code, 1);
  EXPECT_THAT(added.out, HasSubstr(" check suite/loss.toml --baseline baseline.json --update"));
  const Ended accepted = check({"--update", "--repeat=6", "--junit=job.xml"});
  EXPECT_EQ(accepted.exit_code, 0);
  EXPECT_THAT(accepted.out, AllOf(ContainsRegex("detection time +3[.0-9]*s +7"),
                                  HasSubstr("runs to pass, and this one has 6;")));
  EXPECT_THAT(file("job.xml"), AllOf(HasSubstr("detection"), Not(HasSubstr("<failure"))));
  EXPECT_EQ(check({"suite/loss.toml"}).exit_code, 64);
}

TEST_F(StandardJob, FitsTheFaultsToASlowDetector) {
  describe("0 24000");
  ASSERT_EQ(init().exit_code, 0);
  EXPECT_THAT(file("suite/seed-crash.toml"),
              AllOf(HasSubstr("at = \"15s..16s\""), HasSubstr("restart_after = \"5.86s..58.62s\"")));
  EXPECT_THAT(file("suite/partition.toml"), ContainsRegex("^# The cluster is split in two for [0-9]"));
  ASSERT_EQ(here({"init", "--node=server.toml", "--with=seed-crash", "suite/one.toml"}).exit_code, 0);
  EXPECT_EQ(file("suite/one.toml"), file("suite/seed-crash.toml"));
}

TEST_F(StandardJob, RaisesTheLossUntilLiveNodesCountAsDead) {
  const auto loss_with = [this](const std::string& timeout) {
    describe("0 " + timeout);
    EXPECT_EQ(here({"init", "--node=server.toml", "--with=standard", timeout}).exit_code, 0);
    const std::string text = file(timeout + "/loss.toml");
    return std::stoi(text.substr(text.find("probability = \"") + 15));
  };
  EXPECT_LT(loss_with("2000"), 70);
  EXPECT_EQ(loss_with("8000"), 70);
}

TEST_F(StandardJob, AnInterruptionLeavesAUsableSuite) {
  Process init({"init", "--node=server.toml", "--with=standard", "suite"},
               {.directory = directory_.path("")});
  init.wait_for("a first estimate");
  init.signal(SIGINT);
  const Ended ended = init.wait();
  EXPECT_EQ(ended.exit_code, 130);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("not tried"), HasSubstr("The suite is usable")));
  EXPECT_EQ(here({"run", "suite/partition.toml", "suite/seed-crash.toml", "--repeat=1"}).exit_code, 0);
}

TEST_F(StandardJob, ReplacesNoFile) {
  std::filesystem::create_directory(directory_.path("suite"));
  directory_.write("suite/loss.toml", "mine");
  EXPECT_THAT(init().err, HasSubstr("suite/loss.toml: cannot be created: it exists already"));
  EXPECT_EQ(file("suite/loss.toml"), "mine");
  EXPECT_FALSE(std::filesystem::exists(directory_.path("suite/partition.toml")));
}

TEST_F(StandardJob, ComparesWithABareProgram) {
  ASSERT_EQ(here({"init", "--node=server.toml", "--with=dead machine", "it.toml"}).exit_code, 0);
  std::filesystem::permissions(directory_.write("older", "#!/bin/sh\nshift 2\nexec ./beacon 0 2000 \"$@\"\n"),
                               std::filesystem::perms::owner_all);
  const Ended red = here({"check", "it.toml", "--against=./older", "--set=run.first_runs=6"});
  EXPECT_EQ(red.exit_code, 1);
  EXPECT_THAT(red.out, ContainsRegex("detection time +1[.0-9]*s +3[.0-9]*s"));
  EXPECT_THAT(here({"check", "it.toml", "--against=./oldest"}).err,
              HasSubstr("there is no such program or script"));
}

TEST_F(StandardJob, OneWordReplacesTheScriptBehindAnInterpreter) {
  directory_.write("new.sh", "");
  const std::string old = directory_.write("old.sh", "");
  const auto changed = [this](const char* command, const char* word) {
    return with_other_program(command, program_started_by(command, directory_.path(""), {}), word,
                              directory_.path(""));
  };
  EXPECT_EQ(changed("A=1 sh -e new.sh {peer}", "old.sh"), "A=1 sh -e " + old + " {peer}");
  EXPECT_EQ(changed("echo new.sh; exec env sh 'new.sh' {peer}", "old.sh"),
            "echo new.sh; exec env sh " + old + " {peer}");
  EXPECT_EQ(changed("if true; then sh new.sh; else sh ./new.sh new.sh; fi", "old.sh"),
            "if true; then sh " + old + "; else sh " + old + " new.sh; fi");
  EXPECT_EQ(changed("sh new.sh {peer}", "bash"), "bash new.sh {peer}");
  EXPECT_EQ(changed("IT=new; sh $IT.sh {peer}", "old.sh"), "");
}

TEST_F(StandardJob, OfTheBuiltInNodesCatchesTheLossOfFullExchanges) {
  const auto check = [this](const char* option) {
    return here({"check", std::string(HEARSAY_SCENARIOS) + "/resilience", "--repeat=40", option});
  };
  ASSERT_EQ(check("--update").exit_code, 0);
  EXPECT_EQ(check("--quiet").exit_code, 0);
  const Ended red = check("--set=gossip.protocol=push");
  EXPECT_EQ(red.exit_code, 1);
  EXPECT_THAT(red.out, AllOf(ContainsRegex("✗ .* \\+[0-9] more "), ContainsRegex("commit rate +100% ")));
}

}  // namespace
}  // namespace hearsay::cli
