#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/load.hpp"
#include "search/timer_period.hpp"
#include "workload/generator.hpp"

namespace hearsay::search {
namespace {

TEST(AgeOfACluster, SixSeedsInARowReachEachQuarterOfTheRange) {
  scenario::Scenario aged =
      runner::load_text("run.age = '10s..50s'\n[nodes]\ncommand = 'it'\nport = 1", "it.toml", {});
  for (std::uint64_t first = 0; first < 200; ++first) {
    std::set<Duration> quarters;
    for (aged.seed = first; aged.seed < first + 6; ++aged.seed)
      quarters.insert(workload::idle_time(aged) / (10 * kSecond));
    EXPECT_EQ(quarters, (std::set<Duration>{1, 2, 3, 4}));
  }
  EXPECT_THROW(runner::load_text("run.age = '1s'", "it.toml", {}), InputError);
}

TEST(AgeOfACluster, ItsRangeCoversTheSlowestTimer) {
  const auto range_for = [](Duration period) {
    std::vector<metrics::RunLog::Message> sent;
    for (Tick at = 0; at < kTimeToSeeTimers; at += kSecond)
      sent.push_back({.from = "n0", .to = "n1", .sent = at, .body = "beat"});
    for (Tick at = 0; at < kTimeToSeeTimers; at += period)
      sent.push_back({.from = "n0", .to = "n1", .sent = at, .body = std::string(999, 'x')});
    return period_of_timers(sent);
  };
  EXPECT_EQ(range_for(kSecond), 30 * kSecond);
  EXPECT_EQ(range_for(30 * kSecond), 30 * kSecond);
  EXPECT_EQ(range_for(kMinute + kMillisecond), kMinute);
  EXPECT_EQ(range_for(2 * kMinute), 2 * kMinute);
}

TEST(AgeOfACluster, ItsErrorAdvisesOnlyWhatItAccepts) {
  for (const std::string age : {"5", "{ distribution = 'exponential', mean = '1s' }"})
    EXPECT_THAT(
        [&] { runner::load_text("nodes = { command = 'it', port = 1 }\nrun.age = " + age, "it.toml", {}); },
        ::testing::ThrowsMessage<InputError>(
            ::testing::HasSubstr("must be a duration or a range from low to high,")));
}

}  // namespace
}  // namespace hearsay::search
