#include "programs/checks/signature.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

std::string signature_of_crash(NodeId node, Tick at, const std::vector<std::string>& lines) {
  Written run(written_server());
  run.add(history::LogLine{0, node, "an old ValueError"});
  for (const std::string& line : lines) run.add(history::LogLine{at, node, line});
  run.add(history::NodeChange{.at = at,
                              .node = node,
                              .what = history::NodeChange::What::crashed,
                              .how = "was ended by signal 11 (Segmentation fault)",
                              .is_fatal = true});
  return signature_of(failures_in(run.end()).at(0));
}

TEST(Signatures, OfACrashHaveItsAssertionOrItsSignal) {
  EXPECT_EQ(signature_of_crash(
                1, kSecond,
                {"7:M 01 Jan 2026 00:00:01.123 # === ASSERTION FAILED ===",
                 "7:M 01 Jan 2026 00:00:01.123 # ==> cluster.c:5120 'myself->numslots == 0' is not true"}),
            "crash: cluster.c:# 'myself->numslots == #' is not true");
  EXPECT_EQ(signature_of_crash(
                2, 9 * kSecond,
                {"panic: runtime error: index out of range [3] with length 2", "goroutine 1 [running]:"}),
            "crash: panic: runtime error: index out of range [#] with length #");
  EXPECT_EQ(signature_of_crash(0, kSecond, {"Traceback (most recent call last):", "KeyError: 'n3'"}),
            "crash: KeyError: 'n#'");
  EXPECT_EQ(signature_of_crash(0, kSecond, {"12:00:01 Unrecoverable error: bad line \"n3 primary\""}),
            "crash: Unrecoverable error: bad line");
  EXPECT_EQ(signature_of_crash(0, kSecond, {}), "crash: was ended by signal 11 (Segmentation fault)");
}

TEST(Signatures, LackNumbersIdsFoldersAndTimeStamps) {
  EXPECT_EQ(
      masked("2026/01/01 00:01:02 [ERR] raft: no peer 127.0.1.3:8300 in /tmp/hearsay-x7Qa/n2/peers.json"),
      masked(
          "2025/12/31 23:59:00 [ERR] raft: no peer 127.0.2.11:8300 in /var/tmp/hearsay-Zk/n10/peers.json"));
  EXPECT_EQ(masked("slot owner 3f9a1c07b2d4e5f60718293a4b5c6d7e8f901234 has 0-5460"), "slot owner # has #");
  EXPECT_NE(masked("leader n1"), masked("follower n1"));
}

TEST(Signatures, OfAMistakenMemberSayHowItWent) {
  for (const auto way : {history::NodeChange::Way::kill, history::NodeChange::Way::power_off}) {
    Written run(written_server(
        "versions", [](scenario::Server& server) { server.members = scenario::Ask{.every = kSecond}; }));
    for (NodeId pair = 0; pair < 9; ++pair) run.add(history::Belief{0, pair / 3, pair % 3, true});
    run.add(
        history::NodeChange{.at = kSecond, .node = 2, .what = history::NodeChange::What::killed, .way = way});
    EXPECT_EQ(signature_of(failures_in(run.end()).at(0)), way == history::NodeChange::Way::kill
                                                              ? "never-seen-dead: after a kill"
                                                              : "never-seen-dead: after a loss of power");
  }
}

}  // namespace
}  // namespace hearsay::checks
