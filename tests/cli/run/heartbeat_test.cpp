#include "cli/heartbeat.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/print.hpp"

namespace hearsay::cli {
namespace {

TEST(HeartbeatInALog, BreaksASilenceWithTheLineOfProgress) {
  ::testing::internal::CaptureStderr();
  print_notice("begun\n");
  const runner::Stopwatch since_output;
  Heartbeat quick(kMillisecond);
  quick.progress("loss: 3 of 50 runs done");
  quick.start();
  for (Duration passed = 0; time_since_output() + kMillisecond / 2 >= passed && passed < kMinute;
       passed = since_output.passed())
    std::this_thread::yield();
  quick.stop();
  EXPECT_THAT(::testing::internal::GetCapturedStderr(),
              ::testing::ContainsRegex("^begun\nafter [0-9]+ s: loss: 3 of 50 runs done\n"));
}

}  // namespace
}  // namespace hearsay::cli
