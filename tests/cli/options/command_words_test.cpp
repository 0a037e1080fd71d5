// The words of a command line mean what the help says.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class CommandWords : public LoneServer {
 protected:
  CommandWords() {
    directory_.write("five.toml", R"(seed = 5
cluster.nodes = 5
gossip = { protocol = "push", fanout = 3, interval = "50ms" }
publish = { versions = 10, interval = "20ms" }
)");
  }
};

TEST_F(CommandWords, HelpStartsNoProgram) {
  const Ended ended = here({"help", "try", "./nothing"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_EQ(ended.out, here({"try", "--help"}).out);
}

TEST_F(CommandWords, NoCommandTakesASeedThatAFileCannotHold) {
  const std::vector<std::vector<std::string>> commands = {
      {"init", "new.toml", "--seed=9223372036854775808", "--node=lone.toml", "--with=loss"},
      {"try", "--seed=-1", "lone.toml"},
      {"test", "--seed=-1", "-w", "broadcast", "--bin=./nothing"}};
  for (const auto& command : commands) {
    const Ended ended = here(command);
    EXPECT_EQ(ended.exit_code, 64) << command.front();
    EXPECT_THAT(ended.err, HasSubstr("--seed: ")) << command.front();
  }
  EXPECT_FALSE(std::filesystem::exists(directory_.path("new.toml")));
}

TEST_F(CommandWords, SeedOneOverridesTheScenarioOfASuite) {
  ASSERT_EQ(here({"init", "suite", "--with=standard", "--node=five.toml", "--seed=1"}).exit_code, 0);
  EXPECT_THAT(here({"run", "suite/calm.toml", "--dry-run"}).out, HasSubstr("seed 1,"));
}

TEST_F(CommandWords, AnEscapedQuoteDoesNotHideTheProgram) {
  directory_.write("old.sh", file("lone.sh"));
  directory_.write("it.toml", R"(extends = 'lone.toml'
nodes.command = 'GREETING="say \"a b\"" sh lone.sh {name}'
)");
  const Ended ended = here({"check", "it.toml", "--against=old.sh", "--dry-run"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

/// One run of each row sends 780 and 75,030 messages, so 20 million pay for 263 runs.
TEST_F(CommandWords, AllRowsOfAComparisonCountForItsBudget) {
  EXPECT_THAT(here({"compare", "five.toml", "--seed=1", "--vary=cluster.nodes=5,500"}).out,
              HasSubstr("2 rows of 263 runs each"));
}

}  // namespace
}  // namespace hearsay::cli
