#include "tests/sim/any_scenario.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "metrics/outcome.hpp"
#include "tests/sim/told.hpp"

namespace hearsay::sim {
namespace {

/// Random scenarios must make each of these things happen often enough. Compilers evaluate random draws in
/// different orders, which gives different scenarios. The bounds leave room for that.
TEST(AnyScenarioStatistics, AnythingIsManifold) {
  int committed = 0;
  int lost = 0;
  int cut = 0;
  int refused = 0;
  int dropped = 0;
  int delayed = 0;
  int crowds = 0;
  std::map<std::string, int> hits = {{"churn", 0}, {"kill", 0}, {"pause", 0}, {"skew", 0}, {"slow", 0}};
  constexpr int kScenarios = 500;
  for (int number = 0; number < kScenarios; ++number) {
    const metrics::Outcome outcome = run_text(any_scenario(static_cast<std::uint64_t>(number)));
    const metrics::Summary summary = metrics::summarize(outcome);
    committed += summary.committed > 0;
    lost += summary.lost > 0;
    cut += outcome.messages.in_flight > 0;
    refused += outcome.messages.failed > 0;
    dropped += outcome.messages.dropped > 0;
    delayed += outcome.messages.delayed > 0;
    crowds += outcome.nodes > 256;
    for (const metrics::FaultHits& fault : outcome.faults) hits[fault.kind] += fault.hit > 0;
  }
  for (const int often : {committed, lost, cut, refused, dropped, delayed}) EXPECT_GT(often, kScenarios / 20);
  for (const auto& [kind, often] : hits) EXPECT_GT(often, kScenarios / 60) << kind;
  EXPECT_GT(crowds, 0);
}

}  // namespace
}  // namespace hearsay::sim
