#include "checks/evaluation/deadlock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

ThreadStack waiting_in(const std::string& call, const std::vector<std::string>& functions,
                       std::optional<std::size_t> holder = {}) {
  ThreadStack thread = {{{call, "", "/usr/lib/libc.so.6"}}, true, holder};
  for (const std::string& function : functions) thread.frames.push_back({function, "", "/srv/ring"});
  return thread;
}

SilentNode silent_with(std::vector<ThreadStack> threads, bool ignores_input = true) {
  return {1, 0, 2 * kSecond, ignores_input, {{}, std::move(threads)}};
}

SilentNode silent_after(const std::string& name) {
  std::ifstream file(std::string(HEARSAY_SOURCE_DIR) + "/tests/checks/stacks/" + name + ".txt");
  SilentNode silent = silent_with({});
  for (std::string line; std::getline(file, line);) silent.stacks.lines.push_back(line);
  return silent;
}

TEST(Deadlocks, AreNamedByTheThreadsOfTheCycleAlone) {
  const std::string lock = "pthread_mutex_lock";
  EXPECT_EQ(
      blocked_in(silent_with({waiting_in(lock, {"serve"}, 1), waiting_in(lock, {"ring_lock", "tick"}, 2),
                              waiting_in(lock, {"merge"}, 1), waiting_in("poll", {"main"})})),
      "merge and tick");
}

TEST(Deadlocks, OfGoAndJavaAreNamedByWhatTheRuntimePrints) {
  EXPECT_EQ(blocked_in(silent_after("go")), "main.(*Ring).leave and main.(*Ring).merge");
  EXPECT_EQ(blocked_in(silent_after("java")), "Ring.leave and Ring.merge");
}

TEST(Deadlocks, AreNotSeenInAProgramThatWaitsForInput) {
  EXPECT_EQ(blocked_in(silent_with({waiting_in("poll", {"main"})}, false)), "");
  EXPECT_EQ(
      blocked_in(silent_with({waiting_in("poll", {"main"}), waiting_in("pthread_cond_wait", {"work"})})), "");
  EXPECT_EQ(blocked_in(silent_with(
                {waiting_in("pthread_mutex_lock", {"work"}, 1), waiting_in("recv", {"work"})}, false)),
            "");
  EXPECT_EQ(blocked_in(silent_with({waiting_in("recv", {"ask_peer", "main"})})), "ask_peer");
}

/// The signatures of this standing in a run in which node 1 is blocked, and one node lacks a version.
std::vector<std::string> with_blocked_node(NodeId missing, FindingStatus standing,
                                           const std::string& entry = "",
                                           const std::vector<ThreadStack>& threads = {
                                               waiting_in("pthread_mutex_lock", {"compact"}, 0)}) {
  scenario::Scenario scenario = written_server();
  if (!entry.empty()) scenario.search.known = {{entry, "reported"}};
  Written run(scenario);
  run.read_all(4 * kSecond, {run.write(3 * kSecond, 0)});
  run.read(5 * kSecond, missing, {});
  metrics::ProgramResult found = run.end();
  name_deadlocks(scenario, {silent_with(threads)}, found);
  std::vector<std::string> signatures;
  for (const EvaluatedFinding& ruling : evaluate(scenario, found.findings).all)
    if (ruling.status == standing) signatures.push_back(signature_of(ruling.finding));
  return signatures;
}

TEST(Deadlocks, AreOneFailureThatExplainsOnlyTheirOwnNode) {
  EXPECT_THAT(with_blocked_node(1, FindingStatus::fails), ElementsAre("deadlock in compact"));
  EXPECT_THAT(with_blocked_node(2, FindingStatus::fails), ElementsAre(::testing::StartsWith("lost-version")));
}

TEST(Deadlocks, AreAcceptedByTheirOwnEntry_AndNotByOneForTheirSymptoms) {
  const std::string entry = with_blocked_node(1, FindingStatus::follows).at(0);
  EXPECT_THAT(with_blocked_node(1, FindingStatus::fails, "deadlock in compact"), IsEmpty());
  EXPECT_THAT(with_blocked_node(1, FindingStatus::fails, entry), ElementsAre("deadlock in compact"));
  EXPECT_THAT(with_blocked_node(1, FindingStatus::fails, "deadlock in rebalance"),
              ElementsAre("deadlock in compact"));
}

TEST(Deadlocks, AreNotAcceptedByAnEntryForSomeOfTheirFunctions) {
  const std::string lock = "pthread_mutex_lock";
  EXPECT_THAT(with_blocked_node(1, FindingStatus::fails, "deadlock in serve and tick",
                                {waiting_in(lock, {"serve"}, 1), waiting_in(lock, {"tick"}, 2),
                                 waiting_in(lock, {"compact"}, 0)}),
              ElementsAre("deadlock in compact and serve and tick"));
}

}  // namespace
}  // namespace hearsay::checks
