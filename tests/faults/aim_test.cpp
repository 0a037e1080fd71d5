// Which traffic of servers a fault hits.

#include "faults/traffic_filter.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "tests/faults/traffic.hpp"

namespace hearsay::faults {
namespace {

std::string units_hit_by(const std::string& keys) {
  using Unit = Traffic::Unit;
  const TrafficFilter filter(faults_of("fault = [{ " + keys + " }]").at(0));
  std::string all;
  for (const auto& [unit, name] : {std::pair(Unit::datagram, "udp"),
                                   {Unit::packet, "tcp"},
                                   {Unit::http_packet, "tcp-of-http"},
                                   {Unit::request, "requests"}}) {
    MessageBatch batch = traffic();
    batch.set_traffic({.unit = unit});
    if (filter.takes(batch)) all += (all.empty() ? "" : " ") + std::string(name);
  }
  return all;
}

TEST(Aim, LossTakesPackets_AlsoThoseOfHttp) {
  for (const std::string loss :
       {"kind = 'drop', probability = 0.5", "kind = 'burst', probability = 0.5, burst_length = 3"}) {
    EXPECT_EQ(units_hit_by(loss), "udp tcp tcp-of-http") << loss;
    EXPECT_EQ(units_hit_by(loss + ", protocol = 'ip'"), "udp tcp tcp-of-http") << loss;
    EXPECT_EQ(units_hit_by(loss + ", protocol = 'http'"), "requests") << loss;
    EXPECT_EQ(units_hit_by(loss + ", protocol = 'any'"), "udp tcp requests") << loss;
  }
}

TEST(Aim, ADropOfResponsesMeansRequests) {
  for (const std::string what : {"response", "both"})
    EXPECT_EQ(units_hit_by("kind = 'drop', probability = 0.5, what = '" + what + "'"), "requests") << what;
}

}  // namespace
}  // namespace hearsay::faults
