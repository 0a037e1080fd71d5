// Hearsay copes with its own surroundings, or says what they lack.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

class OwnSurroundings : public ::testing::Test {
 protected:
  std::string idle_server(const std::string& wrapper = "") const {
    return directory_.write("it.toml",
                            "cluster.nodes = 1\nrun.length = '1s'\nclients.quiet = '1s'\n[nodes]\nport = 1\n"
                            "ready = { log = '^up' }\ninvariants.well = { run = 'true' }\ncommand = \"" +
                                wrapper + "sh -c 'echo up; exec sleep infinity'\"\n");
  }

  Folder directory_;
};

TEST_F(OwnSurroundings, AMissingTemporaryFolderIsNamedByItsVariable) {
  const Ended ended = hearsay({"run", idle_server()}, {.environment = {"TMPDIR=" + directory_.path("none")}});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, ::testing::HasSubstr("TMPDIR"));
}

/// Root in a container of Docker lacks this capability.
TEST_F(OwnSurroundings, ANodeThatChangesItsUserIsNoCrashIfHearsayMayNotTraceIt) {
  if (geteuid() != 0) GTEST_SKIP() << "only root can become another user";
  const Ended ended =
      hearsay({"run", idle_server("setpriv --reuid 65534 --regid 65534 --clear-groups "), "--repeat=1"},
              {.directory = directory_.path(""), .without_capabilities = "-sys_ptrace"});
  EXPECT_EQ(ended.exit_code, 69) << ended.out;
  EXPECT_THAT(ended.err, ::testing::HasSubstr("SYS_PTRACE"));
}

TEST_F(OwnSurroundings, AFileBesideTheScenarioWinsOverAKnownServerFromAnyFolder) {
  std::filesystem::create_directory(directory_.path("tests"));
  directory_.write("tests/serf", "world = 'sim'\ncluster.nodes = 7\n");
  directory_.write("tests/it.toml", "extends = 'serf'\n");
  const Ended ended = hearsay({"run", "tests/it.toml", "--json", "-"}, {.directory = directory_.path("")});
  EXPECT_EQ(nlohmann::json::parse(ended.out)["world"], "sim");
}

}  // namespace
}  // namespace hearsay::cli
