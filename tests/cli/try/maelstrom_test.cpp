// `hearsay test` takes the command line of Maelstrom.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class MaelstromCommand : public ::testing::Test {
 protected:
  /// A node that tells each value once to each neighbour but its sender. `does` is a line of Python that may
  /// change its answer.
  void write_node(const std::string& does = "pass") {
    const std::string text = R"(#!/usr/bin/env -S python3 -S
import json, sys
have = set()
def say(to, body): print(json.dumps({"src": got["dest"], "dest": to, "body": body}), flush=True)
for line in sys.stdin:
    got = json.loads(line)
    body = got["body"]
    kind = body["type"]
    answer = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
    if kind == "init": print("started with", sys.argv[1:], file=sys.stderr, flush=True)
    if kind == "topology": near = body["topology"][got["dest"]]
    if kind == "read": answer["messages"] = list(have)
    if "message" in body and body["message"] not in have:
        have.add(body["message"])
        for peer in sorted(set(near) - {got["src"]}): say(peer, {"type": "tell", "message": body["message"]})
    )" + does + R"(
    if kind != "tell": say(got["src"], answer)
)";
    std::filesystem::permissions(directory_.write("node", text), std::filesystem::perms::owner_all);
  }

  Ended here(const std::string& line) {
    std::istringstream text(line);
    std::vector<std::string> words;
    for (std::string word; text >> word;) words.push_back(word);
    return Process(words, {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")}).wait();
  }
  Ended test(const std::string& options) { return here("test -w broadcast --bin node " + options); }

  static double figure(const std::string& text, const std::string& after) {
    std::smatch match;
    return std::regex_search(text, match, std::regex(after + " +([0-9.]+)")) ? std::stod(match[1]) : -1;
  }

  Folder directory_;
};

// On a line of three nodes each value takes two messages, and at most two hops. Half of the operations write.
TEST_F(MaelstromCommand, PrintsTheFigures) {
  write_node();
  const Ended ended =
      test("--node-count 3 --time-limit 4 --rate 100 --latency 100 --topology line --concurrency 2n");
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("400 messages between servers"), HasSubstr("200 stable"),
                               HasSubstr("\nvalid\n")));
  EXPECT_NEAR(figure(ended.out, "msgs-per-op"), 1, .02) << "the last reads are operations, too";
  EXPECT_GT(figure(ended.out, "max"), 150);
  EXPECT_LE(figure(ended.out, "max"), 200);
}

TEST_F(MaelstromCommand, FailsANodeThatNeverRetriesInAScenarioThatRunRepeats) {
  write_node();
  const std::string options = "--time-limit 20 --rate 10 --nemesis partition";
  const Ended ended = test(options);
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("from 0s to"), HasSubstr("\ninvalid\n")));
  directory_.write("test.toml", test(options + " --print-scenario").out);
  EXPECT_EQ(here("run test.toml").exit_code, 1);
}

TEST_F(MaelstromCommand, DemandsAvailabilityOnlyIfAsked) {
  write_node(R"(if kind == "broadcast" and body["message"] == 3: answer.update(type="error", code=13))");
  EXPECT_EQ(test("--nodes n1 --time-limit 5 --availability 0.9").exit_code, 0);
  const Ended ended = test("--nodes n1 --time-limit 5 --availability total");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("1 of 26 operations did not succeed"));
}

TEST_F(MaelstromCommand, GivesUpOnNodesThatNeverRest) {
  write_node(R"(if kind == "tell": say(got["src"], {"type": "tell", "pad": "x" * 99000}))");
  const Ended ended = test("--node-count 2 --time-limit 1 --rate 5");
  EXPECT_EQ(ended.exit_code, 2) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("unknown: the nodes exceeded the budget of the run"));
}

TEST_F(MaelstromCommand, RefusesTheAnswersThatMaelstromRefuses) {
  write_node(R"(if kind == "broadcast": answer["message"] = 1)");
  EXPECT_EQ(test("--node-count 1 --time-limit 2").exit_code, 1);
}

TEST_F(MaelstromCommand, PassesArgumentsAndShowsLogsForEachSeed) {
  write_node();
  const Ended ended = test("--node-count 2 --time-limit 1 --log-stderr --test-count 2 -- a -b");
  EXPECT_THAT(ended.err, HasSubstr("n1: started with ['a', '-b']\n"));
  EXPECT_THAT(ended.out, AllOf(HasSubstr("seed 1"), HasSubstr("seed 2")));
}

TEST_F(MaelstromCommand, DrawsEveryShapeOfPartition) {
  EXPECT_THAT(test("--node-count 8 --nemesis partition --nemesis-interval 1 --print-scenario").out,
              AllOf(HasSubstr("one node alone"), HasSubstr("2 nodes apart"), HasSubstr("4 nodes apart"),
                    HasSubstr("a ring of majorities")));
}

TEST_F(MaelstromCommand, SaysWhatItCannotDo) {
  for (const auto& [line, said] :
       {std::pair("test -w kafka --bin node --key-count 4", "but not \"kafka\""),
        std::pair("test -w g-set --bin node --concurrency 2x", "2n for two on each node"),
        std::pair("test -w g-set --bin node --rate nan", "--rate: takes a number"),
        std::pair("test -w g-set --bin node --rate 100000", "--rate times --time-limit"),
        std::pair("test -w g-set --bin node --availability all", "\"total\""),
        std::pair("test -w g-set --bin node --nemesis kill", "partition"),
        std::pair("test -w g-set --bin node --nemesis partition --nemesis-interval 0.01", "at most 250"),
        std::pair("test -w g-set --bin node --log-net-send", "--keep")}) {
    const Ended ended = here(line);
    EXPECT_EQ(ended.exit_code, 64) << line;
    EXPECT_THAT(ended.err, HasSubstr(said));
  }
}

}  // namespace
}  // namespace hearsay::cli
