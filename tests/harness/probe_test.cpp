#include "harness/maelstrom/probe.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>

#include "base/text.hpp"
#include "host/last_words.hpp"

namespace hearsay::harness {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// A node that acknowledges every request. `does` is one line of Python, which may change `answer` or
/// `write`.
std::string node_that(const std::string& does) {
  return "python3 -S -c " + shell_word(R"(
import json, sys, time
write, kinds = lambda message: print(json.dumps(message), flush=True), []
for line in sys.stdin:
    asked = json.loads(line)
    body = asked["body"]
    kind = body["type"]
    kinds.append(kind)
    if kind == "init": me, nodes = body["node_id"], body["node_ids"]
    answer = {"type": kind + "_ok", "in_reply_to": body["msg_id"]}
    )" + does + R"(
    write({"src": me, "dest": asked["src"], "body": answer})
)");
}

std::string why_refused(const std::string& does) { return probe({node_that(does)}).why_not; }

TEST(Probe, NamesAllWorkloadsThatAProgramSolves) {
  const std::string both = R"(answer.update({"messages": [1]} if "topology" in kinds else {"value": 1}))";
  EXPECT_THAT(probe({node_that(both)}).workloads, ElementsAre("broadcast", "g-counter"));
  EXPECT_THAT(probe({node_that(R"(answer["value"] = [])")}).workloads, ElementsAre("g-set"));
}

// Like a program in Rust, this one stops reading for good at the first request of another workload.
TEST(Probe, StartsAProgramAnewForEachWorkload) {
  const std::string strict =
      R"(answer["value"] = 1; kind in ("init", "read") or set(body) == {"type", "msg_id", "delta"} or time.sleep(1e6))";
  EXPECT_THAT(probe({node_that(strict)}).workloads, ElementsAre("g-counter"));
}

TEST(Probe, StartsAsManyNodesAsItIsTold) {
  const std::string command = node_that(R"(answer["messages"] = []; ["a", "b", "c"][int(me[1:])]; nodes[2])");
  EXPECT_THAT(probe({command, 3}).workloads, ElementsAre("broadcast"));
  EXPECT_THAT(probe({command, 4}).why_not,
              AllOf(HasSubstr("(node 3 of 4) exited with status 1 before it answered \"init\""),
                    HasSubstr("IndexError")));
}

TEST(Probe, WaitsAsLongAsMaelstromForASlowWrite) {
  const std::string slow = R"(answer["value"] = 1; time.sleep(4 if kind == "add" else 0))";
  EXPECT_THAT(probe({node_that(slow)}).workloads, ElementsAre("g-counter"));
}

TEST(Probe, TakesAProgramWithABugForWhatItBeganToDo) {
  EXPECT_THAT(probe({node_that(R"(kind in ("init", "add") or sys.exit(1))")}).workloads,
              ElementsAre("g-counter"));
}

TEST(Probe, SendsOnlyInitIfItIsToldTheWorkload) {
  const std::string command = node_that(R"(assert kind == "init")");
  EXPECT_THAT(probe({command, 5, "g-set"}).workloads, ElementsAre("g-set"));
  EXPECT_THAT(probe({"false", 5, "g-set"}).why_not, HasSubstr("exited with status 1"));
}

TEST(Probe, SaysWhatIsWrongWithTheOutput) {
  EXPECT_THAT(why_refused(R"(write = lambda it: print(json.dumps(it), end="", flush=True))"),
              HasSubstr("without a newline"));
  EXPECT_THAT(why_refused("write = lambda it: print(json.dumps(it, indent=2), flush=True)"),
              HasSubstr("over several lines"));
  EXPECT_THAT(why_refused(R"(write = lambda it: print('{"body":[' + '{},' * 20000, end="", flush=True))"),
              HasSubstr("did not answer"));
  EXPECT_THAT(
      why_refused(R"(out = open(1, "w", closefd=False); write = lambda it: print(json.dumps(it), file=out))"),
      HasSubstr("came only when its input ended"));
  EXPECT_THAT(why_refused("write = lambda it: print(it, flush=True)"), HasSubstr("which is not JSON"));
  EXPECT_THAT(why_refused(R"(asked["src"] = me)"), HasSubstr("has \"dest\" \"n0\""));
  EXPECT_THAT(why_refused(R"(answer["in_reply_to"] = 77)"), HasSubstr("has \"in_reply_to\" 77"));
}

TEST(Probe, SaysForEachWorkloadWhyItDoesNotFit) {
  EXPECT_THAT(why_refused(R"(kind == "topology" and sys.exit("no such node"); )"
                          R"(kind == "add" and answer.update(type="error", text="unknown"))"),
              AllOf(HasSubstr("as broadcast, it exited with status 1 before it answered \"topology\"; it "
                              "says: \"no such node\""),
                    HasSubstr("as g-set or g-counter, it answered \"add\" with the error \"unknown\"")));
}

TEST(Probe, KnowsAServer) {
  const std::string server =
      R"(python3 -S -c 'import socket; s = socket.create_server(("127.0.0.1", 0)); s.accept()')";
  EXPECT_THAT(probe({server}).why_not, HasSubstr("listens on port"));
}

// Without the interruption, the probe would refuse these programs.
TEST(Probe, EndsWhenItIsInterrupted) {
  for (const char* command : {"sleep 1000", "while :; do :; done"}) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
    const WorkloadProbe found =
        probe({command, 5, "", [end] { return std::chrono::steady_clock::now() >= end; }});
    EXPECT_TRUE(found.interrupted) << command << ": " << found.why_not;
  }
}

TEST(LastWords, AreThePanicAndNotItsStackTrace) {
  const auto words = [](const std::string& text) {
    std::istringstream log(text);
    return host::last_words_in(log);
  };
  EXPECT_EQ(words("Received\npanic: nil map\n\ngoroutine 7 [running]:\nmain.main.func1()\n\t/a.go:9\n"),
            "panic: nil map");
  EXPECT_EQ(words("thread 'main' panicked at src/main.rs:4:5:\nunknown variant\nnote: run with a flag\n"),
            "thread 'main' panicked at src/main.rs:4:5: unknown variant");
  EXPECT_EQ(words("Error: cannot read\n\nCaused by:\n    missing field\n"), "Caused by: missing field");
  EXPECT_EQ(words("Traceback (most recent call last):\n  File \"a\"\n    b\nKeyError: 1\n"), "KeyError: 1");
  EXPECT_EQ(
      words("Error: Cannot find module 'a'\nRequire stack:\n- /b.js\n- /c.js\n- /d.js\n- /e.js\n- /f.js\n"
            "    at load (loader:1:2)\n}\n\nNode.js v20.1.0\n"),
      "Error: Cannot find module 'a'");
  EXPECT_EQ(words("JoinFailedError\n    at join (a.js:1:2)\nEmitted 'error' event on Swim instance at:\n    "
                  "at b.js:3\n"),
            "JoinFailedError");
  EXPECT_THAT(words("==> Running:\n    2026/01/01 starts\n    2026-01-01T00:00:09Z cannot bind\n"),
              ::testing::EndsWith("09Z cannot bind"));
}

}  // namespace
}  // namespace hearsay::harness
