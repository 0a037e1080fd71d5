// A comparison adds runs until its rows are decided.

#include "compare/compare.hpp"

#include <gmock/gmock.h>

#include "runner/load.hpp"
#include "runner/local.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::compare {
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

metrics::Outcome last_row_of(const std::vector<std::string>& losses, std::uint32_t jobs = 1) {
  runner::LocalRunner local(jobs);
  return run_until_decided(local, rows_with_losses(losses), {}).back().outcome.value();
}

TEST(AddedRuns, EndAtTheFirstLookIfRowsAreEqualOrFarApart) {
  EXPECT_EQ(last_row_of({"10%", "10%"}).runs, 24U);
  EXPECT_EQ(last_row_of({"0", "80%"}).runs, 24U);
}

TEST(AddedRuns, GoOnWhileARowSeemsToDiffer) {
  const metrics::Outcome outcome = last_row_of({"20%", "28%"});
  EXPECT_GT(outcome.runs, 24U);
  EXPECT_TRUE(outcome.sequential);
  EXPECT_EQ(last_row_of({"20%", "28%"}, 2).learned_digest, outcome.learned_digest);
}

TEST(AddedRuns, AreTheRunsThatRepeatWouldMake) {
  runner::LocalRunner local(1);
  EXPECT_EQ(last_row_of({"0", "80%"}).learned_digest,
            runner::run_merged(local, rows_with_losses({"80%"}).front().scenario, 24).value().learned_digest);
}

TEST(RowsOfAComparison, HaveEquallyManyRunsAfterAnInterruption) {
  ScriptedRunner runner([](const scenario::Scenario& each) { return outcome_with(each); });
  runner.interrupt_after = 8;
  for (const runner::Runs& row : run_equally_often(runner, rows_with_losses({"0", "10%", "20%"}), 50))
    EXPECT_EQ(row.outcome.value().runs, 2U);
}

TEST(RowsOfAComparison, GetAllTheirRunsBeforeARowThatCannotRun) {
  std::vector<Variant> rows = rows_with_losses({"0", "10%", "20%"});
  rows[1].scenario.name = "broken";
  ScriptedRunner runner([](const scenario::Scenario& each) {
    if (each.name == "broken") throw CannotRun("no");
    return outcome_with(each);
  });
  const std::vector<runner::Runs> all = run_equally_often(runner, rows, 5);
  EXPECT_EQ(all[0].outcome.value().runs, 5U);
  EXPECT_TRUE(all[1].thrown);
  EXPECT_FALSE(all[2].outcome);
}

TEST(AddedRuns, AreSharedAmongManyRows) {
  EXPECT_EQ(last_row_of(std::vector<std::string>(17, "10%")).runs, 23U);
}

}  // namespace
}  // namespace hearsay::compare
