#include <gtest/gtest.h>

#include <string>

#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

metrics::Outcome run_swim(const std::string& publish) {
  Observer observer;
  return sim::run(
      testing::written("cluster.nodes = 1000\ngossip = { protocol = \"swim\", exchange = \"0s\" }\n"
                       "publish = { " +
                       publish + " }\n"),
      observer);
}

/// Each node sends the version 16 times: 4 times the number of digits of 1,000. No other messages are sent.
TEST(Swim, SendsAVersionAsOftenAsMemberlistDoes) {
  EXPECT_EQ(run_swim("versions = 1, fanout = 3").messages.sent, 3U + 16 * 1'000);
}

TEST(Swim, SendsVersionsTogether) {
  const metrics::Outcome outcome = run_swim("versions = 5, interval = \"0s\", fanout = 3");
  for (const metrics::VersionRecord& version : outcome.versions) EXPECT_EQ(version.sent, 3U + 16 * 1'000);
  EXPECT_LT(outcome.messages.sent, 2U * 16 * 1'000);
}

}  // namespace
}  // namespace hearsay::engine
