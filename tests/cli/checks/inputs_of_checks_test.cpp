// The checks get the whole log, and the user's checker gets a folder that exists.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <utility>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using InputsOfChecks = WithServers;

TEST_F(InputsOfChecks, AProgramThatOpensStandardErrorAnewLosesNoLine) {
  directory_.write("node.py", R"(import json, sys
have = []
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    with open("/dev/stderr", "w") as log: print("WRONG" if "message" in body else "all is well", file=log)
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "message" in body: have.append(body["message"])
    if body["type"] == "read": answer["messages"] = have
    print(json.dumps({"src": got["dest"], "dest": got["src"], "body": answer}), flush=True)
)");
  const Ended ended = command(
      "run",
      "cluster.nodes = 1\npublish.versions = 2\n[nodes]\ncommand = 'python3 -S node.py'\nforbid = 'WRONG'\n",
      {"--repeat=1"});
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, ::testing::HasSubstr("WRONG"));
}

TEST_F(InputsOfChecks, ACheckerRunsInTheFolderOfAllNodesOrElseInTheCurrentOne) {
  for (const char* const name : {"n0", "n1", "n2", "all"})
    std::filesystem::create_directory(directory_.path(name));
  for (const auto& [directory, mark] : {std::pair("{name}", "ran"), {"{here}/all", "all/ran"}}) {
    const std::string keys = "check = 'touch ran'\ndir = '" + std::string(directory) + "'\n";
    const Ended ended = command("run", "publish.versions = 2\n" + server("", keys), {"--repeat=1"});
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    EXPECT_TRUE(std::filesystem::exists(directory_.path(mark))) << directory;
  }
}

}  // namespace
}  // namespace hearsay::cli
