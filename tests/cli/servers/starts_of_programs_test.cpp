// The way in which a program is started changes no result.

#include <gtest/gtest.h>

#include <string>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

class StartsOfPrograms : public SingleRuns {
 protected:
  static std::string one_server(const std::string& command) {
    return "cluster.nodes = 1\nrun.length = '2s'\nclients.quiet = '1s'\n[nodes]\nport = 1\n"
           "ready = { log = '^up' }\ninvariants.well = { run = 'true' }\ncommand = '" +
           command + "'\n";
  }
};

TEST_F(StartsOfPrograms, AProgramBehindAWrapperMayChangeItsWorkingDirectory) {
  directory_.write("node.py", "import os\nos.chdir('/')\nexec(open('" HEARSAY_SOURCE_DIR
                              "/examples/broadcast.py').read())\n");
  directory_.write("it.toml",
                   "cluster.nodes = 1\npublish.versions = 1\n"
                   "nodes.command = '/bin/true; exec python3 -S node.py'\n");
  const Ended ended = here({"run", "it.toml", "--repeat=1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_EQ((ended.out + ended.err).find("real time"), std::string::npos) << ended.out << ended.err;
}

TEST_F(StartsOfPrograms, AnOptionOfPythonDoesNotTurnAnExitIntoAnUncaughtException) {
  directory_.write("quits.py", R"(import sys, time, traceback
print("up")
time.sleep(1)
try: {}["x"]
except KeyError: traceback.print_exc(), sys.exit(1)
)");
  const auto signature_with = [&](const std::string& options) {
    const Json result = once(one_server("python3 -S " + options + " -m quits"));
    return result.at("programs").at("findings").at(0).at("signature").get<std::string>();
  };
  EXPECT_EQ(signature_with("-W ignore"), signature_with(""));
}

TEST_F(StartsOfPrograms, AnEmptyNameOfTheTemporaryFolderCountsAsNone) {
  const std::string scenario = directory_.write("it.toml", one_server("echo up; exec sleep infinity"));
  const Ended ended = hearsay({"run", scenario, "--repeat=1"}, {.environment = {"TMPDIR="}});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
