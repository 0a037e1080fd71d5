// Nodes, requests and checkers get only the variables of the shell that they need.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class NodeVariables : public ::testing::Test {
 protected:
  /// The node logs its variables. A request and the checker write theirs to the files "asked" and "checked".
  Ended run(const std::string& script, const std::string& more = "") const {
    directory_.write(
        "it.toml",
        "cluster.nodes = 3\nrun.length = '1s'\nclients.quiet = '1s'\n[nodes]\nport = 1\nshared = '.'\n"
        "ready.log = '^up'\ninvariants.well.run = 'env >asked'\ncheck = 'env >checked'\ncommand = '" +
            script + "; env; echo up; exec sleep infinity'\n" + more);
    return hearsay({"run", "it.toml", "--repeat=1", "--keep=kept"},
                   {.environment = {"JOB_TOKEN=made-up-token", "COLOUR=green", "LC_PAPER=C"},
                    .directory = directory_.path("")});
  }

  std::string file(const std::string& name) const { return text_of(directory_.path(name)); }

  Folder directory_;
};

TEST_F(NodeVariables, ThoseOfTheJobReachNoProgramAndNoSavedFile) {
  ASSERT_EQ(run(":").exit_code, 0);
  for (const char* name : {"kept/n0.log", "asked", "checked"})
    EXPECT_THAT(file(name), AllOf(HasSubstr("PATH="), HasSubstr("LC_PAPER=C"), Not(HasSubstr("JOB_TOKEN")),
                                  Not(HasSubstr("COLOUR"))))
        << name;
  for (const auto& each : std::filesystem::directory_iterator(directory_.path("kept")))
    EXPECT_TRUE(!text_of(each.path()).contains("made-up-token")) << each.path();
}

TEST_F(NodeVariables, ACommandGetsThoseThatItNames) {
  ASSERT_EQ(run("echo is $COLOUR").exit_code, 0);
  EXPECT_THAT(file("kept/n0.log"), AllOf(HasSubstr("is green"), Not(HasSubstr("JOB_TOKEN"))));
  EXPECT_THAT(file("checked"), Not(HasSubstr("COLOUR")));
}

TEST_F(NodeVariables, PassEnvReachesAllPrograms) {
  ASSERT_EQ(run(":", "pass_env = 'COLOUR'").exit_code, 0);
  EXPECT_THAT(file("kept/n0.log"), AllOf(HasSubstr("COLOUR=***"), Not(HasSubstr("JOB_TOKEN"))));
  for (const char* name : {"asked", "checked"})
    EXPECT_THAT(file(name), AllOf(HasSubstr("COLOUR=green"), Not(HasSubstr("JOB_TOKEN")))) << name;
}

TEST_F(NodeVariables, ReportsMaskASecretThatIsPassed) {
  ASSERT_EQ(run(":", "pass_env = ['JOB_TOKEN']\nforbid = '^JOB_TOKEN='").exit_code, 1);
  for (const char* name : {"kept/report.md", "kept/result.json", "kept/scenario.toml"})
    EXPECT_THAT(file(name), AllOf(HasSubstr("TOKEN="), Not(HasSubstr("made-up-token")))) << name;
}

TEST_F(NodeVariables, PassEnvTakesOnlyNames) {
  const Ended ended = run(":", "pass_env = ['COLOUR=red']");
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("the name of a variable"));
}

TEST_F(NodeVariables, ANodeThatCannotStartIsToldOfPassEnv) {
  const Ended ended = run("printenv COLOUR || exit 3");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("pass_env = [\"NAME\"]"));
}

TEST_F(NodeVariables, APeerRepeatsOnlyTheValue) {
  ASSERT_EQ(run(":", "env.SEEDS = '{peer}:1'").exit_code, 0);
  EXPECT_THAT(file("kept/n0.log"), HasSubstr("SEEDS=127.0.1.2:1 127.0.1.3:1\n"));
}

}  // namespace
}  // namespace hearsay::cli
