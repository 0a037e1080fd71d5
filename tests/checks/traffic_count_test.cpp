#include "checks/traffic_count.hpp"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace hearsay::checks
