#include "programs/checks/signature.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <tuple>
#include <vector>

#include "programs/checks/crash_report.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

constexpr int kStatus = 1 << 8;  // as `wait` gives an exit status

measure::Finding crash_after(const std::vector<std::string>& lines, int status) {
  Written run(written_server());
  run.add(history::LogLine{0, 1, "an old ValueError"});
  for (const std::string& line : lines) run.add(history::LogLine{9 * kSecond, 1, line});
  run.add(history::NodeChange{.at = 9 * kSecond,
                              .node = 1,
                              .what = history::NodeChange::What::crashed,
                              .ending = Ending::of_wait(status)});
  return mistakes_in(run.end()).at(0);
}

/// What a small program has printed as it crashed.
std::vector<std::string> printed(const std::string& name) {
  std::ifstream file(std::string(HEARSAY_SOURCE_DIR) + "/tests/checks/crashes/" + name + ".txt");
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

TEST(Signatures, OfRealCrashesHaveTheKindAndTheFirstFrameOfTheProgram) {
  const std::string unwrap = "panic: called `Option::unwrap()` on a `None` value in swim/mod.rs";
  const std::string index =
      "java.lang.IndexOutOfBoundsException: Index # out of bounds for length # in Ring.merge";
  for (const auto& [name, status, mark] : std::vector<std::tuple<std::string, int, std::string>>{
           {"c-assertion", SIGABRT, "ring.c:#: merge_state: Assertion `epoch > #' failed."},
           {"cpp-exception", SIGABRT,
            "std::out_of_range: vector::_M_range_check: __n (which is #) >= this->size() (which is #)"},
           {"go-nil", 2 * kStatus,
            "panic: runtime error: invalid memory address or nil pointer dereference in main.(*Ring).merge"},
           {"go-library", 2 * kStatus, "panic: sync: negative WaitGroup counter in main.(*Ring).leave"},
           {"go-closure", 2 * kStatus,
            "panic: runtime error: index out of range [#] with length # in main.(*Ring).pick.func1"},
           {"go-deadlock", 2 * kStatus, "fatal error: all goroutines are asleep - deadlock! in main.main"},
           {"rust-unwrap", 101 * kStatus, unwrap},
           {"rust-backtrace", 101 * kStatus, unwrap},
           {"rust-thread", 101 * kStatus, unwrap},
           {"java-index", kStatus, index},
           {"java-cause", kStatus, index},
           {"python-key", kStatus, "KeyError: # in ring.py:merge"},
           {"python-chained", kStatus,
            "json.decoder.JSONDecodeError: Expecting property name enclosed in double quotes: line # column "
            "# (char #) in ring.py:parse"},
           {"node-type", kStatus, "TypeError: Cannot read properties of undefined (reading #) in merge"},
           {"node-promise", kStatus,
            "SyntaxError: Expected property name or # in JSON at position # in gossip"},
           {"ruby-key", kStatus, "KeyError: key not found: :leader in ring.rb:fetch"}}) {
    const std::vector<std::string> lines = printed(name);
    EXPECT_EQ(signature_of(crash_after(lines, status)), "crash: " + mark);
    const std::vector<std::string_view> views(lines.begin(), lines.end());
    EXPECT_EQ(crash_report_in(views, Ending::of_wait(status)).value().is_panic, status != SIGABRT) << name;
    EXPECT_FALSE(crash_report_in(views, Ending::of_wait(3 * kStatus)).value().is_panic) << name;
  }
}

TEST(Signatures, OnlyALineThatAnnouncesTheEndNamesACrash) {
  const std::string segfault = "crash: was ended by signal 11 (Segmentation fault)";
  EXPECT_EQ(signature_of(crash_after({"Error sending to a peer"}, SIGSEGV)), segfault);
  EXPECT_EQ(signature_of(crash_after(printed("python-key"), SIGSEGV)), segfault);
  EXPECT_EQ(signature_of(crash_after(
                {"7:M 01 Jan 2026 00:00:01.123 # === ASSERTION FAILED ===",
                 "7:M 01 Jan 2026 00:00:01.123 # ==> cluster.c:5120 'myself->numslots == 0' is not true"},
                SIGSEGV)),
            "crash: cluster.c:# 'myself->numslots == #' is not true");
  EXPECT_EQ(signature_of(crash_after({"12:00:01 Unrecoverable error: bad line \"n3 primary\""}, kStatus)),
            "crash: Unrecoverable error: bad line #");
}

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

TEST(Signatures, OfTheLastReleaseStillAcceptTheirFindings) {
  for (const auto& [name, status, entry] : std::vector<std::tuple<std::string, int, std::string>>{
           {"go-closure", 2 * kStatus, "crash: panic: runtime error: index out of range [#] with length #"},
           {"python-key", kStatus, "crash: KeyError: 'node-c'"},
           {"python-key", SIGSEGV, "crash: KeyError: 'node-c'"},
           {"cpp-exception", SIGABRT, "crash: was ended by signal 6 (Aborted)"}})
    EXPECT_EQ(entry_for(crash_after(printed(name), status), {.known = {{entry, "reported"}}}), entry);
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
  for (const auto way : {history::NodeChange::Way::kill, history::NodeChange::Way::power_off}) {
    Written run(written_server(
        "versions", [](scenario::Server& server) { server.members = scenario::Ask{.every = kSecond}; }));
    for (NodeId pair = 0; pair < 9; ++pair) run.add(history::Belief{0, pair / 3, pair % 3, true});
    run.add(
        history::NodeChange{.at = kSecond, .node = 2, .what = history::NodeChange::What::killed, .way = way});
    EXPECT_EQ(signature_of(mistakes_in(run.end()).at(0)), way == history::NodeChange::Way::kill
                                                              ? "never-seen-dead: after a kill"
                                                              : "never-seen-dead: after a loss of power");
  }
}

}  // namespace
}  // namespace hearsay::checks
