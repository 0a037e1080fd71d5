// Much output hides no trace.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "host/recent_output.hpp"
#include "host/traces.hpp"

namespace hearsay::host {
namespace {

bool begins_race(std::string_view line) { return line.ends_with("DATA RACE"); }

TEST(FloodsOfOutput, HideNoLaterReport) {
  Traces traces = {.begins = begins_race};
  PendingOutput printing;
  traces.add(1, printing, 0, "DATA RACE\n" + std::string(300'000, '\n') + "DATA RACE\n  main.merge()\n",
             false);
  EXPECT_EQ(traces.lines.back().text, "  main.merge()");
  EXPECT_LT(traces.lines.size(), 300'000U);
}

TEST(FloodsOfOutput, WithoutALineEndHideNoReport) {
  Traces traces = {.begins = begins_race};
  PendingOutput printing;
  traces.add(1, printing, 0, std::string(5'000, '.') + "DATA RACE\n", false);
  EXPECT_EQ(traces.lines.size(), 1U);
}

TEST(FloodsOfOutput, BeforeAndAfterAPanicDoNotHideIt) {
  RecentOutput output;
  const auto flood = [&] {
    for (int i = 0; i < 20'000; ++i) output.add(1, 0, "sent a ping\n");
  };
  flood();
  for (const char* piece : {"panic: ", "no ring", "\n", "main.merge()\n"}) output.add(1, 0, piece);
  flood();
  EXPECT_THAT(output.lines(0, 1).threads.at(0), ::testing::IsSupersetOf({"panic: no ring", "main.merge()"}));
}

}  // namespace
}  // namespace hearsay::host
