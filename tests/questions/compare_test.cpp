// A comparison adds runs until its rows are decided.

#include "questions/compare.hpp"

#include <gmock/gmock.h>

#include "runner/load.hpp"
#include "runner/local.hpp"

namespace hearsay::questions {
namespace {

std::vector<Variant> rows_with_losses(const std::vector<std::string>& losses) {
  constexpr const char* kSmall =
      "world = 'sim'\ncluster.nodes = 6\ngossip = { fanout = 2, rounds = 2, interval = '100ms' }\n"
      "publish = { versions = 10, interval = '50ms', deadline = '2s' }\n";
  std::vector<Variant> rows;
  rows.reserve(losses.size());
  for (const std::string& loss : losses)
    rows.push_back({{}, runner::load_text(kSmall, "it.toml", {"fault.loss.probability=" + loss})});
  return rows;
}

measure::Outcome last_row_of(const std::vector<std::string>& losses, std::uint32_t jobs = 1) {
  runner::LocalRunner local(jobs);
  return run_until_decided(local, rows_with_losses(losses), {}).back().outcome.value();
}

TEST(AddedRuns, EndAtTheFirstLookIfRowsAreEqualOrFarApart) {
  EXPECT_EQ(last_row_of({"10%", "10%"}).runs, 24U);
  EXPECT_EQ(last_row_of({"0", "80%"}).runs, 24U);
}

TEST(AddedRuns, GoOnWhileARowSeemsToDiffer) {
  const measure::Outcome outcome = last_row_of({"20%", "28%"});
  EXPECT_GT(outcome.runs, 24U);
  EXPECT_TRUE(outcome.sequential);
  EXPECT_EQ(last_row_of({"20%", "28%"}, 2).learned_digest, outcome.learned_digest);
}

TEST(AddedRuns, AreTheRunsThatRepeatWouldMake) {
  runner::LocalRunner local(1);
  EXPECT_EQ(last_row_of({"0", "80%"}).learned_digest,
            runner::run_merged(local, rows_with_losses({"80%"}).front().scenario, 24).value().learned_digest);
}

TEST(AddedRuns, AreSharedAmongManyRows) {
  EXPECT_EQ(last_row_of(std::vector<std::string>(17, "10%")).runs, 23U);
}

}  // namespace
}  // namespace hearsay::questions
