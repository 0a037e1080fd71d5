// Two bugs have two signatures, so an entry of [[known]] for one does not accept the other.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <functional>
#include <string>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

class DistinctBugs : public ::testing::Test {
 protected:
  using Bug = std::function<void(Written& run)>;

  DistinctBugs() { scenario_.programs.server.value().agree.emplace(); }

  /// The signatures of the new failures in a run with these bugs.
  std::vector<std::string> new_failures(const std::vector<Bug>& bugs) const {
    Written run(scenario_);
    for (const Bug& bug : bugs) bug(run);
    std::vector<std::string> all;
    for (const EvaluatedFinding& ruling : evaluate(scenario_, run.end().findings).all)
      if (ruling.status == FindingStatus::fails) all.push_back(signature_of(ruling.finding));
    return all;
  }

  /// Adds an entry for the only failure of this bug.
  void accept(const Bug& bug) {
    const std::vector<std::string> signatures = new_failures({bug});
    ASSERT_EQ(signatures.size(), 1U);
    scenario_.search.known[signatures[0]] = "reported";
    EXPECT_THAT(new_failures({bug}), ::testing::IsEmpty());
  }

  static Bug false_assertion(const std::string& message) {
    return [line = R"({"antithesis_assert": {"condition": false, "message": ")" + message +
                   "\"}}"](Written& run) { run.add(history::Assertion{kSecond, 1, line}); };
  }

  /// Node 1 logs these lines, and exits with this status.
  static Bug last_words(const std::vector<std::string>& lines, int status) {
    return [=](Written& run) {
      for (const std::string& line : lines) run.add(history::LogLine{kSecond, 1, line});
      run.add(history::NodeChange{.at = kSecond,
                                  .node = 1,
                                  .what = history::NodeChange::Type::crashed,
                                  .was_up = true,
                                  .exit = ProcessExit::of_wait(status << 8)});
    };
  }

  scenario::Scenario scenario_ = written_server();
};

TEST_F(DistinctBugs, AKnownAssertionHidesNoLaterCrashOfItsNode) {
  const Bug assertion = false_assertion("the ring is sorted");
  const Bug crash = [](Written& run) {
    run.add(history::NodeChange{.at = 9 * kSecond,
                                .node = 1,
                                .what = history::NodeChange::Type::crashed,
                                .was_up = true,
                                .exit = ProcessExit::of_wait(SIGSEGV)});
  };
  accept(assertion);
  EXPECT_THAT(new_failures({assertion, crash}), ::testing::ElementsAre(::testing::StartsWith("crash")));
}

TEST_F(DistinctBugs, AKnownAssertionHidesNoBrokenInvariant) {
  scenario_.programs.server.value().invariants["whole"].form = scenario::RequestSpec::Form::run;
  const Bug assertion = false_assertion("the ring is sorted");
  const Bug breach = [](Written& run) { run.add(history::InvariantReply{9 * kSecond, 1, "whole", false}); };
  accept(assertion);
  EXPECT_THAT(new_failures({assertion, breach}), ::testing::ElementsAre("invariant: whole"));
}

TEST_F(DistinctBugs, AssertionsWithoutLatinLettersDiffer) {
  accept(false_assertion("кольцо цело"));
  EXPECT_THAT(new_failures({false_assertion("журнал полон")}),
              ::testing::ElementsAre("assertion: журнал полон"));
}

TEST_F(DistinctBugs, AKnownDisagreementHidesNoneOnAnotherTopic) {
  const auto answering = [](const std::string& shards) -> Bug {
    return [=](Written& run) {
      for (const NodeId node : {0U, 2U})
        run.add(history::AgreementReply{kSecond, node, {"owner east", "shards all"}});
      run.add(history::AgreementReply{kSecond, 1, {"owner west", "shards " + shards}});
    };
  };
  accept(answering("all"));
  EXPECT_THAT(new_failures({answering("some")}),
              ::testing::ElementsAre(::testing::StartsWith("disagrees: shards")));
}

TEST_F(DistinctBugs, AKnownLossAfterAFaultIsNoLossWithoutFaults) {
  const Bug loss = [](Written& run) {
    const VersionIndex version = run.write(kSecond, 0);
    run.read(2 * kSecond, 0, {version});
    run.read(2 * kSecond, 1, {version});
    run.read(2 * kSecond, 2, {});
  };
  scenario_.faults.emplace_back().name = "cut";
  accept(loss);
  scenario_.faults.clear();
  EXPECT_THAT(new_failures({loss}), ::testing::ElementsAre("lost-version: it never arrives, without faults"));
}

TEST_F(DistinctBugs, PanicsOfRustInFilesOfOneNameDiffer) {
  const auto panic_in = [](const std::string& directory) {
    return last_words({"thread 'main' panicked at src/" + directory + "/mod.rs:7:9:", "no such peer"}, 101);
  };
  accept(panic_in("ring"));
  EXPECT_THAT(new_failures({panic_in("disk")}), ::testing::ElementsAre(::testing::HasSubstr("disk/mod.rs")));
}

TEST_F(DistinctBugs, TwoErrorsOfMemoryInOneFunctionDiffer) {
  const auto report_of = [](const std::string& error) {
    return last_words(
        {"==7==ERROR: AddressSanitizer: " + error + " on address 0x60 at pc 0x55 bp 0x7f sp 0x7f",
         "WRITE of size 1 at 0x60 thread T0", "    #0 0x55 in merge /src/ring.c:12", "",
         "SUMMARY: AddressSanitizer: " + error + " in merge", "==7==ABORTING"},
        1);
  };
  scenario_ = written_scenario();
  accept(report_of("heap-use-after-free"));
  EXPECT_THAT(new_failures({report_of("heap-buffer-overflow")}),
              ::testing::ElementsAre("memory-error: heap-buffer-overflow in merge"));
}

}  // namespace
}  // namespace hearsay::checks
