// A comparison shows what a reader must not miss: a row without a result, a late machine, and the metric that
// has decided a row.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "report/compare/comparison.hpp"
#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

class ComparisonGaps : public ::testing::Test {
 protected:
  ComparisonGaps() {
    for (const char* loss : {"0", "30%"})
      comparison_.rows.push_back({.settings = {{"fault.loss.probability", loss}}, .result = lossy()});
    comparison_.rows[0].reference = true;
    comparison_.rows[1].relative = {{{.name = "commit_rate", .before = 0.95, .now = 0.95}}};
  }

  ComparisonResult comparison_;
};

TEST_F(ComparisonGaps, JsonAndMarkdownHaveTheErrorOfARow) {
  MissingResult& missing = comparison_.missing.emplace_back(MissingResult{.why = "port 4711 is taken"});
  missing.scenario.name = "third";
  const nlohmann::json all = nlohmann::json::parse(to_json(comparison_, {}));
  ASSERT_EQ(all.size(), 3U);
  EXPECT_EQ(all[2]["schema"], "hearsay/error/1");
  EXPECT_EQ(all[2]["scenario"], "third");
  EXPECT_EQ(all[2]["verdict"], "error");
  EXPECT_EQ(all[2]["error"], "port 4711 is taken");
  EXPECT_THAT(as_markdown(comparison_), ::testing::HasSubstr("port 4711 is taken"));
}

TEST_F(ComparisonGaps, TextAndMarkdownHaveTheLagOfAMachineThatStoodStill) {
  comparison_.rows[0].result.outcome.lag.value().max = 47 * kSecond;
  for (const std::string& text : {on_terminal(comparison_, {.width = 200}), as_markdown(comparison_)})
    EXPECT_THAT(text, ::testing::HasSubstr("47s"));
}

TEST_F(ComparisonGaps, VersionsThatReachedNoNodeHaveAUnit) {
  comparison_.rows[1].result.outcome.versions = {lost(1, 0), lost(2, 0), lost(3, 49)};
  EXPECT_THAT(on_terminal(comparison_, {.width = 200}), ::testing::HasSubstr(" 2 per run "));
}

TEST_F(ComparisonGaps, ANarrowTableKeepsTheQuantileThatIsWorse) {
  RelativeResult& standing = comparison_.rows[1].relative.value();
  standing.is = RelativeResult::Status::worse;
  standing.in = "commit_latency.p90";
  const std::string text = on_terminal(comparison_, {.width = 60});
  EXPECT_THAT(text, ::testing::HasSubstr("3.9")) << "p90 is 3.91 s";
}

}  // namespace
}  // namespace hearsay::report
