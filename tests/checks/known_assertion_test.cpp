// Happening in the same instant does not make two bugs one.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <string>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

TEST(KnownAssertion, HidesNoAbortInTheSameInstant) {
  scenario::Scenario scenario = written_server();
  scenario.publish.versions = 0;
  scenario.search.known["assertion: few messages wait"] = "reported";
  for (const bool aborts : {false, true}) {
    Written run(scenario);
    run.add(history::Assertion{
        kSecond, 0, R"({"antithesis_assert": {"message": "few messages wait", "condition": false}})"});
    if (aborts) {
      run.add(history::LogLine{kSecond, 0, "check failed: the ring has an owner"});
      run.add(history::NodeChange{.at = kSecond,
                                  .node = 0,
                                  .what = history::NodeChange::Type::crashed,
                                  .was_up = true,
                                  .exit = ProcessExit::of_wait(SIGABRT)});
    }
    const metrics::ProgramResult found = run.end();
    std::vector<std::string> failures;
    for (const EvaluatedFinding& ruling : evaluate(scenario, found.findings).all)
      if (ruling.status == FindingStatus::fails) failures.push_back(signature_of(ruling.finding));
    EXPECT_EQ(failures.size(), aborts ? 1U : 0U);
    EXPECT_THAT(failures, ::testing::Each(::testing::StartsWith("crash")));
  }
}

}  // namespace
}  // namespace hearsay::checks
