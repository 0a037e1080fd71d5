#include "checks/evaluation/signature.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checks/traces/frames.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

TEST(Signatures, OfAStackHaveItsFirstFrameOutsideOfLibraries) {
  const Frame libc = {"__strlen_avx2", "", "/usr/lib/x86_64-linux-gnu/libc.so.6"};
  const auto frame_of = [](const std::vector<Frame>& stack) { return own_frame_in(stack); };
  EXPECT_EQ(frame_of({libc, {"merge_state.isra.0", "ring.c:7", "/srv/ring"}}), "merge_state");
  EXPECT_EQ(frame_of({{"std::vector<int>::at(unsigned long)", "", "/srv/ring"},
                      {"Ring::merge(int) const", "", "/srv/ring"}}),
            "Ring::merge");
  EXPECT_EQ(frame_of({libc, {"", "", "/srv/ring", 0x11a9}}), "ring+0x11a9");
  EXPECT_EQ(frame_of({{"leaf", "", "/srv/ring", 0, true}, {"loop", "", "/srv/ring"}}), "loop");
  EXPECT_EQ(frame_of({libc, {"_PyEval_EvalFrameDefault", "", "/usr/bin/python3.11"}}), "");
}

TEST(Signatures, OfALineHaveItsMessage) {
  EXPECT_EQ(masked("ERROR peer mfzq3a7xk2 took 1.5 ms, not 20µs"), "ERROR peer # took #, not #");
  EXPECT_EQ(masked("no quorum among [node-1, node-2, node-3]"), masked("no quorum among [node-4]"));
  EXPECT_EQ(masked(R"(ts=2026-01-01T00:00:03Z level=error msg="the ring is corrupt" peer=a)"),
            "the ring is corrupt");
  EXPECT_EQ(masked(R"({"level":"error","msg":"cannot join 10.0.0.1","peer":"a"})"), "cannot join #");
  EXPECT_EQ(masked("I2: at most 1 leader"), "I2: at most # leader");
  EXPECT_EQ(masked("节点3的账目不平"), "节点#的账目不平");
  const std::string fields(130, 'x');
  EXPECT_NE(masked(fields + " one"), masked(fields + " other"));
}

TEST(Signatures, LackNumbersIdsFoldersAndTimeStamps) {
  EXPECT_EQ(
      masked("2026/01/01 00:01:02 [ERR] raft: no peer 127.0.1.3:8300 in /tmp/hearsay-x7Qa/n2/peers.json"),
      masked(
          "2025/12/31 23:59:00 [ERR] raft: no peer 127.0.2.11:8300 in /var/tmp/hearsay-Zk/n10/peers.json"));
  EXPECT_EQ(masked("slot owner 3f9a1c07b2d4e5f60718293a4b5c6d7e8f901234 has 0-5460"), "slot owner # has #");
  EXPECT_NE(masked("leader n1"), masked("follower n1"));
}

TEST(Signatures, OfLongLinesAreShortAndStillDiffer) {
  std::string start;
  for (char letter = 'a'; letter <= 'z'; ++letter) start += std::string("the word") + letter + ' ';
  EXPECT_LT(masked(start + "is lost").size(), 140U);
  EXPECT_NE(masked(start + "is lost"), masked(start + "is late"));
  EXPECT_EQ(masked(start + "is 3s late"), masked(start + "is 47s late"));
}

TEST(Signatures, OfAMistakenMemberSayHowItWent) {
  for (const auto way : {history::NodeChange::StopMode::kill, history::NodeChange::StopMode::power_off}) {
    Written run(written_server("versions", [](scenario::Server& server) {
      server.members = scenario::RequestSpec{.every = kSecond};
    }));
    for (NodeId pair = 0; pair < 9; ++pair) run.add(history::ViewChange{0, pair / 3, pair % 3, true});
    run.add(history::NodeChange{
        .at = kSecond, .node = 2, .what = history::NodeChange::Type::killed, .stop_mode = way});
    EXPECT_EQ(signature_of(violations_in(run.end()).at(0)), way == history::NodeChange::StopMode::kill
                                                                ? "never-seen-dead: after a kill"
                                                                : "never-seen-dead: after a loss of power");
  }
}

}  // namespace
}  // namespace hearsay::checks
