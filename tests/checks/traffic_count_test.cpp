#include "checks/traffic_count.hpp"

#include <gtest/gtest.h>

#include "checks/load.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

std::int64_t counted_bytes(Traffic::Unit unit, std::size_t payload) {
  TrafficCount count;
  count.add({.at = 0,
             .from = 0,
             .to = 1,
             .what = history::Message::Type::sent,
             .bytes = payload,
             .traffic = {.unit = unit}});
  return count.bytes;
}

TEST(CountedBytes, HaveTheHeadersOfEachPacket) {
  EXPECT_EQ(counted_bytes(Traffic::Unit::datagram, 64), 92);
  EXPECT_EQ(counted_bytes(Traffic::Unit::packet, 0), 52);
  EXPECT_EQ(counted_bytes(Traffic::Unit::http_packet, 1'448), 1'500);
  EXPECT_EQ(counted_bytes(Traffic::Unit::request, 0), 52);
  EXPECT_EQ(counted_bytes(Traffic::Unit::message, 64), 64);
}

TEST(CountedBytes, OfWritesEndFiveSecondsAfterTheLastDelivery) {
  scenario::Scenario scenario = written_server();
  scenario.publish.versions = 1;
  scenario.run.length = 0;
  Written run(scenario);
  const auto send = [&run](Tick at, std::size_t bytes) {
    run.add(history::Message{.at = at,
                             .from = 0,
                             .to = 1,
                             .what = history::Message::Type::sent,
                             .bytes = bytes,
                             .traffic = {.unit = Traffic::Unit::message}});
  };
  const VersionIndex write = run.write(0, 0);
  send(kSecond, 1);
  send(10 * kSecond, 20);
  run.read_all(20 * kSecond, {write});
  send(24 * kSecond, 300);
  send(26 * kSecond, 4'000);
  run.read_all(30 * kSecond, {write});
  metrics::ProgramResult found = run.end();
  EXPECT_EQ(found.measure("bytes").sum, 1);
  EXPECT_EQ(found.measure(kBytesUntilDelivery).sum, 321);
}

}  // namespace
}  // namespace hearsay::checks
