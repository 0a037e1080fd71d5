// Faults that remember earlier messages, and correlated delays.

#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "tests/faults/stream.hpp"

namespace hearsay::faults {
namespace {

TEST(Memory, CountsWhileItsFaultIsOpen) {
  FaultLayer layer = layer_of(
      a_fault("burst", "probability = 0.1\nburst_length = 2\nat = \"1s\"\nfor = \"1s\"\nevery = \"10s\"") +
      a_fault("stale", "probability = 0.1\nat = \"12s\"\nfor = \"1s\"", "old"));
  EXPECT_TRUE(layer.may_remember());
  for (const auto& [at, remembers] : {std::pair{kSecond - 1, false},
                                      {kSecond, true},
                                      {2 * kSecond - 1, true},
                                      {2 * kSecond, false},
                                      {11 * kSecond, true},
                                      {13 * kSecond - 1, true},
                                      {13 * kSecond, false}})
    EXPECT_EQ(layer.remembers(at), remembers) << at;
}

TEST(Memory, IsNotThatOfTheOthersNorOfWhatIsOff) {
  FaultLayer layer =
      layer_of(a_fault("drop", "probability = 0.5") + a_fault("duplicate", "probability = 1", "b") +
               a_fault("stale", "probability = 0", "c") +
               a_fault("delay", "delay = \"1ms..2ms\"\ncorrelation = 0", "d") +
               a_fault("reorder", "probability = 1\ndelay = \"1ms\"", "e"));
  EXPECT_FALSE(layer.may_remember());
  EXPECT_FALSE(layer.remembers(0));
}

TEST(Memory, IsSharedByAllVersions) {
  EXPECT_TRUE(layer_of(a_fault("throttle", "rate = 5")).hits(0)[0].shared);
  EXPECT_TRUE(layer_of(a_fault("delay", "delay = \"1ms..2ms\"\ncorrelation = 0.5")).hits(0)[0].shared);
  EXPECT_FALSE(layer_of(a_fault("delay", "delay = \"1ms..2ms\"")).hits(0)[0].shared);
}

/// The delays of one link that carries 20 messages for each version.
std::vector<double> delays_of_link(FaultLayer& layer, Version versions) {
  std::vector<double> all;
  Stream stream(layer);
  for (Version version = 1; version <= versions; ++version) {
    const MessageBatch& batch = stream.send({.to = std::vector<NodeId>(20, 1), .version = version});
    all.insert(all.end(), batch.delay().begin(), batch.delay().end());
  }
  return all;
}

double correlation(const std::vector<double>& values, std::size_t apart) {
  double mean = 0;
  for (const double value : values) mean += value / static_cast<double>(values.size());
  double products = 0;
  double squares = 0;
  for (std::size_t i = 0; i + apart < values.size(); ++i) {
    products += (values[i] - mean) * (values[i + apart] - mean);
    squares += (values[i] - mean) * (values[i] - mean);
  }
  return products / squares;
}

// 1,000,000 messages. By Bartlett's formula, an estimate of the correlation c^k has a standard deviation of
// at most sqrt((1 + c²) / (1 - c²) / n), 0.0022 here. A correct program exceeds 6.2 of them once in 1.8e9
// seeds.
TEST(CorrelatedDelayStatistics, MessagesThatAreSoFarApartAreCorrelatedByThePowerOfIt) {
  for (const double written : {0.3, 0.8}) {
    FaultLayer layer = layer_of(a_fault("delay",
                                        "delay = { distribution = \"normal\", mean = \"50ms\", jitter = "
                                        "\"5ms\" }\ncorrelation = " +
                                            std::to_string(written)));
    const std::vector<double> all = delays_of_link(layer, 50'000);
    for (const int apart : {1, 2, 3})
      EXPECT_NEAR(correlation(all, static_cast<std::size_t>(apart)), std::pow(written, apart), 0.0136)
          << written;
  }
}

// With correlation 0.8, the mean of 1,000,000 delays varies as that of 111,000 independent ones. Its standard
// deviation is 0.0087 ms, and the test allows 6.2 of them.
TEST(CorrelatedDelayStatistics, TheDistributionStaysWhatItIs) {
  FaultLayer layer = layer_of(a_fault("delay", "delay = \"10ms..20ms\"\ncorrelation = 0.8"));
  double mean = 0;
  for (const double delay : delays_of_link(layer, 50'000)) mean += delay / 1e6;
  EXPECT_NEAR(mean, 15'000, 6.2 * 8.7);
}

TEST(CorrelatedDelay, FullyCorrelatedALinkHasOneDelay) {
  FaultLayer layer = layer_of(a_fault("delay", "delay = \"1ms..900ms\"\ncorrelation = 1"));
  Stream stream(layer);
  const std::uint32_t here = stream.message({.from = 1, .to = {2}}).delay;
  const std::uint32_t there = stream.message({.from = 2, .to = {1}}).delay;
  EXPECT_NE(here, there);
  for (Version version = 2; version < 50; ++version) {
    EXPECT_EQ(stream.message({.from = 1, .to = {2}, .version = version}).delay, here);
    EXPECT_EQ(stream.message({.from = 2, .to = {1}, .version = version}).delay, there);
  }
}

}  // namespace
}  // namespace hearsay::faults
