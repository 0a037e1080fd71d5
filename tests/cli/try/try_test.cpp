// `hearsay try` with real programs, and the end of all commands that start programs.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"
#include "tests/support/wait_until.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// It tells only four of its peers, and nobody passes a version on.
constexpr const char* kFourPeers = R"(
import json, select, os, time
def say(to, **body): os.write(1, json.dumps({"src": me, "dest": to, "body": body}).encode() + b"\n")
me, peers, own, seen, rest, due = "", [], set(), set(), b"", 0
while True:
    if time.monotonic() >= due:
        due = time.monotonic() + 1
        for peer in peers[:4]: say(peer, type="all", all=list(own))
    if not select.select([0], [], [], max(due - time.monotonic(), 0.001))[0]: continue
    *lines, rest = (rest + (os.read(0, 65536) or os._exit(0))).split(b"\n")
    for got in map(json.loads, lines):
        body, me = got["body"], got["dest"]
        if "node_ids" in body: peers = [node for node in body["node_ids"] if node != me]
        if "message" in body: own.add(body["message"])
        seen |= own | set(body.get("all", []))
        more = {"messages": list(seen)} if body["type"] == "read" else {}
        if "msg_id" in body: say(got["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **more)
)";

TEST(TryCommand, PrintsACommandThatRepeatsAFailureOfTheSearch) {
  const Folder directory;
  const std::string node = "python3 -S " + directory.write("node.py", kFourPeers);
  const std::string kept = directory.path("kept");
  const Ended tried = hearsay({"try", "--workload", "broadcast", "--only", "search", "--keep", kept, node});
  EXPECT_EQ(tried.exit_code, 1) << tried.out << tried.err;
  EXPECT_THAT(tried.out, HasSubstr("✗  search"));
  EXPECT_THAT(tried.out, HasSubstr(" run " + kept + "/scenario.toml\n"));
  EXPECT_EQ(hearsay({"run", kept + "/scenario.toml"}).exit_code, 1);
}

TEST(TryCommand, KeepsAFailureThatItHasToldAfterAnInterruption) {
  const Folder directory;
  const std::string kept = directory.path("kept");
  const std::string flawed = HEARSAY_SOURCE_DIR "/examples/flawed.py";
  Process process({"try", "--jobs", "1", "--keep", kept, "python3", "-S", flawed, "never-again"});
  process.wait_for("✗");
  process.signal(SIGINT);
  const Ended ended = process.wait();
  EXPECT_EQ(ended.exit_code, 130) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("The smallest run that fails"));
  EXPECT_EQ(hearsay({"run", kept + "/scenario.toml", "--repeat", "1"}).exit_code, 1);
}

TEST(TryCommand, RunsOneTestByItsName) {
  const Folder directory;
  const std::string node = "python3 -S " + directory.write("node.py", kFourPeers);
  const Ended tried = hearsay({"try", "--workload", "broadcast", "--only", "slow links", node});
  EXPECT_THAT(hearsay({"try", "--workload", "broadcast", "--only", "slow links", "--junit", "-", node}).out,
              HasSubstr("message=\"not run: --only leaves it out\""));
  EXPECT_EQ(tried.exit_code, 0) << tried.out << tried.err;
  EXPECT_THAT(hearsay({"try", "--only", "loss", "--runs", "5", node}).err, HasSubstr("add --only search"));
}

TEST(TryCommand, WarnsOfItsOptionsAfterTheProgram) {
  const Ended ended = hearsay({"try", "--nodes", "3", "false", "--crash", "-v", "--for", "1m", "--own"});
  EXPECT_THAT(ended.out, ::testing::StartsWith("! Your program gets --crash --for 1m"));
  EXPECT_THAT(ended.out, HasSubstr(" try --nodes 3 --crash --for 1m false -v --own\n"));
  EXPECT_THAT(hearsay({"try", "--crash", "false", "--crash"}).out, Not(HasSubstr("!")));
}

bool any_process_has(const std::string& mark) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    std::ifstream file(entry.path() / "environ");
    if (std::string(std::istreambuf_iterator<char>(file), {}).contains(mark)) return true;
  }
  return false;
}

class AHungProgram : public ::testing::TestWithParam<int> {};

// The node never answers. Without the signal, each command would wait ten seconds, and then complain.
TEST_P(AHungProgram, EndsWithEveryCommand) {
  const Folder directory;
  const std::string node =
      "sh " + directory.write(
                  "node.sh",
                  "trap '' TERM INT; exec env LC_HEARSAY_LOOPS=$LC_HEARSAY_HUNG sh -c 'while :; do :; done'");
  const std::string file =
      directory.write("it.toml", fmt::format("cluster.nodes = 2\nnodes.command = '{}'\n", node));
  const std::vector<std::vector<std::string>> commands = {
      {"try", node},
      {"init", "--node", node, "-"},
      {"run", file},
      {"explain", file},
      {"shrink", file},
      {"limit", file},
      {"compare", file, "--loss", "0,10%"},
      {"sweep", file, "--loss", "0,10%", "--store", directory.path("it.db")},
      {"check", file, "--against", node + " older"}};
  const std::string mark = fmt::format("LC_HEARSAY_HUNG={}", getpid());  // Nodes inherit the locale.
  for (const std::vector<std::string>& command : commands) {
    SCOPED_TRACE(command[0]);
    Process process(command, {.environment = {mark}});
    ASSERT_TRUE(
        testing::wait_until([] { return any_process_has(fmt::format("LC_HEARSAY_LOOPS={}", getpid())); }));
    process.signal(GetParam());
    const Ended ended = process.wait();
    EXPECT_EQ(ended.exit_code, GetParam() == SIGKILL ? -SIGKILL : 130);
    EXPECT_THAT(ended.err, Not(HasSubstr("cannot run here")));
    EXPECT_TRUE(testing::wait_until([&] { return !any_process_has(mark); }));
  }
}

INSTANTIATE_TEST_SUITE_P(Signal, AHungProgram, ::testing::Values(SIGINT, SIGTERM, SIGKILL),
                         [](const auto& test) { return "Signal" + std::to_string(test.param); });

}  // namespace
}  // namespace hearsay::cli
