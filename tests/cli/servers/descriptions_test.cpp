// Each part of a description means what the manual says.

#include <gmock/gmock.h>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using Descriptions = LoneServer;

TEST_F(Descriptions, ManyWrongFaultsAreRefused) {
  std::string text = "cluster.nodes = 3\n";
  for (int count = 0; count < 30; ++count) text += "[[fault]]\ntype = 'kill'\n";
  EXPECT_EQ(here({"run", directory_.write("it.toml", text), "--dry-run"}).exit_code, 64);
}

TEST_F(Descriptions, AJoinerMayHaveSeveralWordsWithPeers_AndAScriptKeepsItsVariables) {
  directory_.write("it.toml", R"(extends = "lone.toml"
nodes.command = "sh {dir}/start.sh {joiner:--join {peer}} end"
nodes.files."start.sh" = 'name=alice; exec sh lone.sh ${name}${HOST} "$@"'
nodes.logs = "logs"
)");
  const Ended ended = here({"run", "it.toml", "--repeat=1"});
  EXPECT_THAT(file("logs/n0.log"), HasSubstr("has alice end")) << ended.err;
  EXPECT_THAT(file("logs/n1.log"), HasSubstr("has alice --join 127.0.1.1 127.0.1.3 end"));
}

TEST_F(Descriptions, ATextThatOnlyBeginsLikeJsonIsNone) {
  directory_.write(
      "it.toml", "extends = 'lone.toml'\nnodes.invariants.x = { run = 'echo 404 page', jq = '.items[]' }\n");
  const Ended ended = here({"run", "it.toml", "--repeat=1"}, {"COLUMNS=1000"});
  EXPECT_THAT(ended.out + ended.err, HasSubstr("not JSON"));
}

TEST_F(Descriptions, APatternMayEndItsLineInsideAGroup) {
  directory_.write("it.toml",
                   "extends = 'lone.toml'\nnodes.invariants.x = { run = 'echo ok', match = '^(ok\\n)$' }\n");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1"}).exit_code, 0);
}

TEST_F(Descriptions, NodesThatDoNotExistWaiveNoInvariant) {
  directory_.write("it.toml",
                   "extends = 'lone.toml'\nnodes.invariants.x = { run = 'false', needs_quorum = '5..7' }\n");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1"}).exit_code, 1);
}

TEST_F(Descriptions, TheWriteOfAGroupNeedsItsOwnVersion) {
  directory_.write("it.toml", R"(extends = "lone.toml"
nodes.write = { run = "echo {version}" }
nodes.read = { log = 'v(\d+)' }
nodes.group = [{ nodes = 1, write = { run = "echo 1" } }]
)");
  EXPECT_THAT(here({"run", "it.toml", "--dry-run"}).err, HasSubstr("{version}"));
}

TEST_F(Descriptions, AnInvariantIsReplacedWhateverItsName) {
  directory_.write("base.toml", "extends = 'lone.toml'\nnodes.invariants.files = { run = 'true' }\n");
  directory_.write("it.toml",
                   "extends = 'base.toml'\nnodes.invariants.files = { send = 'x', match = 'ok' }\n");
  EXPECT_EQ(here({"run", "it.toml", "--dry-run"}).exit_code, 0);
}

TEST_F(Descriptions, ErrorsNameTheRealLimit) {
  const auto error_of = [this](const std::string& key) {
    return here({"run", directory_.write("it.toml", "extends = 'lone.toml'\n" + key), "--dry-run"},
                {"COLUMNS=1000"})
        .err;
  };
  EXPECT_THAT(error_of("nodes.invariants.x = { run = 'true', within = '500us' }"),
              HasSubstr("of at least 1ms"));
  EXPECT_THAT(error_of("nodes.hostname = 'n{id+1}'"), HasSubstr("always stands for node 1"));
}

}  // namespace
}  // namespace hearsay::cli
