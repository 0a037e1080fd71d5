// `hearsay try` and `hearsay init` with real servers, and with two releases.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class TryWithServers : public WithServers {
 protected:
  /// In the repository, so that descriptions find the examples.
  static Ended at_home(const std::vector<std::string>& words, const std::string& variable = "COLUMNS=1000") {
    return hearsay(words, {.environment = {variable}, .directory = HEARSAY_SOURCE_DIR});
  }

  /// Runs one row of `try` with three nodes.
  Ended row(const std::string& program, const std::string& name,
            const std::vector<std::string>& options = {}) const {
    std::vector<std::string> words = {"init", "--node", program, "--nodes", "3", "--with", name, "-"};
    words.append_range(options);
    const Ended written = at_home(words);
    EXPECT_EQ(written.exit_code, 0) << written.err;
    return at_home({"run", directory_.write("row.toml", written.out), "--repeat", "1", "--json", "-"});
  }
};

TEST_F(TryWithServers, PassesACorrectNodeOfSwim) {
  const Ended tried = at_home({"try", "--nodes", "3", "--runs", "0", "examples/swim.toml"});
  EXPECT_EQ(tried.exit_code, 0) << tried.out << tried.err;
  EXPECT_THAT(tried.out, HasSubstr("a server with members"));
  EXPECT_THAT(tried.out, Not(HasSubstr("Maelstrom")));
}

TEST_F(TryWithServers, NamesEachPlantedBugOfSwim) {
  EXPECT_THAT(row("examples/swim.toml --never refutes", "partition").out, HasSubstr("\"stays-dead\""));
  EXPECT_THAT(row("examples/swim.toml --never forgets", "dead node").out, HasSubstr("\"never-seen-dead\""));
  EXPECT_THAT(row("examples/swim.toml --never retries", "partition").out, HasSubstr("\"never-merges\""));
}

TEST_F(TryWithServers, TheExamplesOfUdpAndHttpSurviveCrashesAndLoss) {
  for (const char* program :
       {"examples/udp_node.toml", "examples/http_node.py {address}:{port} {peer}:{port}"})
    for (const char* name : {"crash", "loss"}) {
      const Ended ran = row(program, name);
      EXPECT_EQ(ran.exit_code, 0) << program << ran.out << ran.err;
    }
}

TEST_F(TryWithServers, AKnownServerTakesAPathAndFurtherArguments) {
  std::filesystem::create_directory(directory_.path("my bin"));
  const std::string serf = directory_.write("my bin/serf", "#!/bin/sh\n");
  std::filesystem::permissions(serf, std::filesystem::perms::owner_all);
  const std::string text = at_home({"init", "--node", "'" + serf + "' agent -profile=wan", "-"}).out;
  EXPECT_THAT(text, HasSubstr("'" + serf + "' agent -node={name}"));
  EXPECT_THAT(text, HasSubstr("-profile={profile} -profile=wan"));
  EXPECT_THAT(text, HasSubstr("run = \"'" + serf + "' leave"));
  EXPECT_THAT(text, HasSubstr("run = \"'" + serf + "' tags"));
}

TEST_F(TryWithServers, RedisRunsFromItsShippedDescription) {
  HEARSAY_NEEDS("redis-server");
  const Ended ran = row("redis-server", "calm");
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
}

TEST_F(TryWithServers, SaysWhatIsMissing) {
  const Ended missing = at_home({"try", "serf"}, "PATH=" + directory_.path(""));
  EXPECT_EQ(missing.exit_code, 69);
  EXPECT_THAT(missing.err, HasSubstr("apt install serf"));
  EXPECT_THAT(at_home({"try", "scenarios/loss-30.toml"}).err, HasSubstr("has no [nodes]"));
  EXPECT_THAT(at_home({"init", "--node", "examples/swim.toml", "--with", "backlog", "-"}).err,
              HasSubstr("there is no test \"backlog\""));
}

TEST_F(TryWithServers, AnUnknownServerGetsADescriptionWithThePortThatItOpened) {
  const std::string command = "examples/http_node.py 127.0.0.1:4711";
  const Ended tried = at_home({"try", command});
  EXPECT_EQ(tried.exit_code, 69);
  EXPECT_THAT(tried.err, HasSubstr("listens on TCP port 4711"));
  EXPECT_THAT(tried.err, HasSubstr("init --node '" + command + "'"));
  const std::string text = at_home({"init", "--node", command, "-"}).out;
  EXPECT_THAT(text, HasSubstr("port = 4711"));
  EXPECT_THAT(text, HasSubstr("only on localhost"));
  const std::string file = directory_.path("server.toml");
  at_home({"init", "--node", "examples/http_node.py {address}:{port} {peer}:{port}", file});
  EXPECT_THAT(text_of(file), Not(HasSubstr("only on localhost")));
  EXPECT_EQ(at_home({"run", file, "--repeat", "1", "--set", "cluster.nodes=2"}).exit_code, 0);
}

TEST_F(TryWithServers, AnUpgradeStartsServersWithTheOtherCommandAndGoesBack) {
  const auto release = [](const std::string& name) {
    return "command = 'echo " + name +
           " >> {dir}/lives; echo lives: $(cat {dir}/lives); exec " HEARSAY_SOURCE_DIR
           "/examples/udp_node.py {address} {port} {peer}'\n";
  };
  const Ended ran =
      command("run",
              "cluster.nodes = 2\n[nodes]\nport = 7000\nlogs = 'logs'\nwrite = { send = '{version}' }\n"
              "read = { log = 'has version (.+)' }\n" +
                  release("old") + "[[nodes.group]]\nnodes = 1\n" + release("older") +
                  fault("on", "upgrade", "at = '1s'\ngap = '1s'\n" + release("new")) +
                  fault("back", "upgrade", "at = '6s'\ngap = '1s'"),
              {"--repeat", "1"});
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(text_of(directory_.path("logs/n0.log")), HasSubstr("lives: old new old\n"));
  EXPECT_THAT(text_of(directory_.path("logs/n1.log")), HasSubstr("lives: older new older\n"));
}

}  // namespace
}  // namespace hearsay::cli
