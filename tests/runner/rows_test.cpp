// Many rows at once. Their results do not depend on the number of parallel runs. Also: what ends them early.

#include "runner/rows.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "runner/parallel_for.hpp"
#include "tests/support/wait_until.hpp"

namespace hearsay::runner {
namespace {

class NeverEnds final : public RowWatch {
 public:
  bool interrupted() override { return false; }
  void done(std::uint64_t runs, std::size_t rows) override {
    runs_ = runs;
    rows_ = rows;
  }

  std::uint64_t runs_ = 0;
  std::size_t rows_ = 0;
};

/// A fake run. Its outcome contains its seed, also as the number of messages.
metrics::Outcome seeded(const scenario::Scenario& scenario, engine::Observer&) {
  metrics::Outcome outcome;
  outcome.seed = scenario.seed;
  outcome.messages.sent = scenario.seed;
  outcome.learned_digest = {scenario.seed, 0};
  return outcome;
}

/// Rows with seeds 0, 100, 200, …
class RowRunsAtOnce : public ::testing::Test {
 protected:
  std::exception_ptr run(std::uint32_t repeat, std::uint32_t jobs, const runner::Run& run = seeded) {
    std::vector<const scenario::Scenario*> rows;
    for (std::size_t i = 0; i < scenarios_.size(); ++i) {
      scenarios_[i].seed = 100 * i;
      rows.push_back(&scenarios_[i]);
    }
    const OutcomeCallback keep = [this](std::size_t row, metrics::Outcome outcome) {
      const std::lock_guard lock(mutex_);
      EXPECT_TRUE(kept_.emplace(row, std::move(outcome)).second);
    };
    return run_rows(rows, repeat, jobs, run, keep, watch_);
  }

  std::vector<scenario::Scenario> scenarios_ = std::vector<scenario::Scenario>(7);
  std::mutex mutex_;
  std::map<std::size_t, metrics::Outcome> kept_;
  NeverEnds watch_;
};

TEST_F(RowRunsAtOnce, MergeInTheOrderOfSeeds) {
  EXPECT_EQ(run(5, 1), nullptr);
  const auto one_by_one = std::move(kept_);
  kept_.clear();
  EXPECT_EQ(run(5, 4), nullptr);
  ASSERT_EQ(kept_.size(), 7);
  for (const auto& [row, outcome] : kept_) {
    EXPECT_EQ(outcome.runs, 5);
    EXPECT_EQ(outcome.seed, 100 * row);
    EXPECT_EQ(outcome.messages.sent, 500 * row + 10);
    EXPECT_EQ(outcome.learned_digest, one_by_one.at(row).learned_digest);
  }
  EXPECT_EQ(watch_.runs_, 35);
  EXPECT_EQ(watch_.rows_, 7);
}

TEST_F(RowRunsAtOnce, EndWithWhatARunThrows) {
  const runner::Run throwing = [](const scenario::Scenario& scenario, engine::Observer& observer) {
    if (scenario.seed == 201) throw std::runtime_error("201");
    return seeded(scenario, observer);
  };
  const std::exception_ptr thrown = run(2, 1, throwing);
  EXPECT_THROW(std::rethrow_exception(thrown), std::runtime_error);
  EXPECT_EQ(kept_.size(), 2);
}

// A row with an interrupted run is dropped, however many of its runs are done.
TEST_F(RowRunsAtOnce, ForgetRowsThatAreInterrupted) {
  const runner::Run ending = [](const scenario::Scenario& scenario, engine::Observer& observer) {
    metrics::Outcome outcome = seeded(scenario, observer);
    outcome.interrupted = scenario.seed == 302;
    return outcome;
  };
  EXPECT_EQ(run(3, 2, ending), nullptr);
  EXPECT_FALSE(kept_.contains(3));
  EXPECT_FALSE(kept_.contains(6));
}

// The first run of the first row ends only when no other run of that row may begin. Other rows go on.
TEST_F(RowRunsAtOnce, DoNotGoFarAheadOfTheSlowest) {
  constexpr std::uint32_t kJobs = 3;
  constexpr std::uint32_t kMostAhead = 4 * kJobs;
  std::atomic<std::uint32_t> begun = 0;
  std::atomic<std::uint32_t> others = 0;
  const runner::Run run_with_a_slow_one = [&](const scenario::Scenario& scenario,
                                              engine::Observer& observer) {
    ++(scenario.seed < 100 ? begun : others);
    if (scenario.seed == 0) {
      EXPECT_TRUE(testing::wait_until([&] { return others == 600 && begun >= kMostAhead; }));
      EXPECT_EQ(begun, kMostAhead);
    }
    return seeded(scenario, observer);
  };
  EXPECT_EQ(run(100, kJobs, run_with_a_slow_one), nullptr);
  EXPECT_EQ(begun, 100U);
  EXPECT_EQ(kept_.size(), 7U);
}

TEST_F(RowRunsAtOnce, EndWithWhatTheirWatchThrows) {
  class Throwing final : public RowWatch {
   public:
    bool interrupted() override { throw std::runtime_error("no more"); }
    void done(std::uint64_t, std::size_t) override {}
  } watch;
  const std::exception_ptr thrown = run_rows(
      {&scenarios_[0]}, 5, 2, seeded, [](std::size_t, const metrics::Outcome&) {}, watch);
  EXPECT_THROW(std::rethrow_exception(thrown), std::runtime_error);
}

TEST(AtOnce, CallsEachOnceAndThrowsWhatTheFirstDid) {
  std::vector<int> calls(1'000);
  const auto each = [&](std::size_t number) {
    ++calls[number];
    if (number % 400 == 399) throw std::runtime_error(std::to_string(number));
  };
  try {
    parallel_for(calls.size(), 10, each);
    FAIL();
  } catch (const std::runtime_error& error) {
    EXPECT_STREQ(error.what(), "399");
  }
  EXPECT_EQ(calls, std::vector<int>(1'000, 1));
}

TEST(AtOnce, HasAThreadForWhatIsWorthOne) {
  if (processors() == 1) GTEST_SKIP() << "there is one thread only";
  std::atomic<int> running = 0;
  parallel_for(2, 1, [&](std::size_t) {
    ++running;
    EXPECT_TRUE(testing::wait_until([&] { return running == 2; }));
  });
  const auto here = std::this_thread::get_id();
  parallel_for(10, 10, [&](std::size_t) { EXPECT_EQ(std::this_thread::get_id(), here); });
}

}  // namespace
}  // namespace hearsay::runner
