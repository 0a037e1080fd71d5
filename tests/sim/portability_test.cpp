// Simulated runs, with all their draws, must be the same from every compiler at every level of optimisation.
// The release build tests one compiler, the sanitizers' builds the other. If both agree on another digest,
// and the change is intended, store it here.

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "base/digest.hpp"
#include "base/random_duration.hpp"
#include "metrics/event_digest.hpp"
#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

struct Portable {
  const char* name;
  std::string_view scenario;
  const char* events;   ///< the digest of all its events
  const char* learned;  ///< the digest of who learned what, also without events
};

constexpr const char* kCommon = "seed = 42\npublish.versions = 3\npublish.interval = \"300ms\"\n";

constexpr Portable kRuns[] = {
    {"uniform", R"(
cluster.nodes = 3000
network.latency = "1ms..50ms"
fault = [{ name = "drop", kind = "drop", probability = 0.1 }]
)",
     "d80f882bfe51b17cfdffd8e4b0e52f8e", "ece1fbb8cc65049fd81e821cb12767f8"},
    {"lognormal", R"(
cluster.nodes = 2000
network.latency = { distribution = "lognormal", mean = "30ms", jitter = "20ms", max = "1m" }
[[fault]]
name = "drop"
kind = "drop"
probability = 0.3
[[fault]]
name = "delay"
kind = "delay"
to = { share = 0.3 }
delay = { distribution = "lognormal", mean = "20ms", jitter = "30ms", max = "1m" }
[[fault]]
name = "kill"
kind = "kill"
nodes = { share = 0.1 }
at = "1500ms"
every = "700ms"
restart_after = "400ms"
)",
     "9bb1bf4dd1e85efea23e0439907fcca5", "110dfcad46ac19d0252890f7ee6c0636"},
    {"normal", R"(
cluster.nodes = 500
network.latency = { distribution = "normal", mean = "30ms", jitter = "20ms", max = "1m" }
fault = [{ name = "delay", kind = "delay", delay = "0s..30ms", to = "0..99" }]
)",
     "0b66f5e6ebf7edb789a1f23fb80a2680", "1d698c7ecafd540ba43de2aff5d9fbe4"},
    {"exponential", R"(
cluster.nodes = 500
network.latency = { distribution = "exponential", mean = "30ms", max = "1m" }
fault = [{ name = "churn", kind = "churn", rate = "20/s", state = "keep" }]
)",
     "d6dce298151da30900d742a92be755dd", "1d698c7ecafd540ba43de2aff5d9fbe4"},
    {"pareto", R"(
cluster.nodes = 500
network.latency = { distribution = "pareto", mean = "30ms", jitter = "20ms", max = "1m" }
fault = [{ name = "burst", kind = "burst", probability = 0.4, burst_length = 3 }]
)",
     "523c79d7b2a93cc5b1a208300efe764f", "d32dc1a6efb3229cdd2a8dfcdfb64879"},
    {"regions", R"(
cluster.nodes = 500
fault = [{ name = "drop", kind = "drop", probability = 0.2 }]
[[network.group]]
nodes = "0..249"
latency = { distribution = "lognormal", mean = "2ms", jitter = "1ms" }
[[network.group]]
between = ["0..249", "250..499"]
latency = { distribution = "normal", mean = "80ms", jitter = "4ms" }
)",
     "ccb38744107b5d365a06cfdafc3d323d", "1d698c7ecafd540ba43de2aff5d9fbe4"},
    // Fanouts so great that targets are drawn again and again, and no wait before the first round.
    {"wide", R"(
cluster = { nodes = 150, commit = "alive" }
network.latency = "1us..9us"
gossip = { fanout = 20, rounds = 2, interval = "500ms", first = "at-once" }
publish.fanout = 149
fault = [
  { name = "drop", kind = "drop", probability = 0.5 },
  { name = "kill", kind = "kill", nodes = { share = 0.5 }, at = "1500ms", every = "700ms", restart_after = "400ms" },
]
)",
     "f0d26267a338c35c1122b3e83330c0cb", "e9e8ee02a3889c656479ae8af0ad7bc6"},
    {"skewed", R"(
cluster.nodes = 500
[[fault]]
name = "skew"
kind = "skew"
nodes = { share = 0.5 }
factor = 1.7
at = "700ms"
for = "1100ms"
every = "1300ms"
)",
     "98ef2f685b73435f40de9676317f6a82", "1d698c7ecafd540ba43de2aff5d9fbe4"},
    {"rumor", R"(
cluster.nodes = 300
network.latency = "1ms..50ms"
gossip = { protocol = "rumor", fanout = 2 }
fault = [{ name = "drop", kind = "drop", probability = 0.3 }]
)",
     "415d08467a26d6deca56805ee74a847c", "9832b4e8f377a0b740d8e6b37fe50cd4"},
    {"anti-entropy", R"(
cluster.nodes = 300
network.latency = "1ms..50ms"
gossip = { protocol = "anti-entropy", timing = "aligned" }
fault = [{ name = "drop", kind = "drop", probability = 0.3 }]
)",
     "5b80caa5b1f3ad7cc1dcf0e48c7cbfe4", "e545acf554625cd8c8f2c197291d885c"},
};

/// Digests all events of a run.
class Digester final : public engine::Observer {
 public:
  metrics::EventSink* events() override { return &digest_; }
  const Digest& digest() const { return digest_.digest(); }

 private:
  metrics::EventDigest digest_;
};

TEST(Portability, RunsAreTheSameFromEveryBuild) {
  for (const Portable& each : kRuns) {
    const scenario::Scenario scenario = testing::written(kCommon + std::string(each.scenario));
    Digester digester;
    run(scenario, digester);
    EXPECT_EQ(to_string(digester.digest()), each.events) << each.name;
    engine::Observer nobody;
    EXPECT_EQ(to_string(run(scenario, nobody).learned_digest), each.learned) << each.name;
  }
}

/// Words from all over the range, the rarest included.
std::string digest_of_durations(DurationModel::Shape shape) {
  constexpr std::uint32_t kStep = 104'729;
  const RandomDuration duration(
      {.shape = shape, .high = kHour, .mean = 777 * kMillisecond, .jitter = 555 * kMillisecond});
  Digest digest;
  for (std::uint64_t word = 0; word <= 0xFFFFFFFF; word += kStep)
    digest.add(word, static_cast<std::uint64_t>(duration.of(static_cast<std::uint32_t>(word))));
  digest.add(0xFFFFFFFF, static_cast<std::uint64_t>(duration.of(0xFFFFFFFF)));
  return to_string(digest);
}

TEST(Portability, DurationsAreTheSameFromEveryBuild) {
  using Shape = DurationModel::Shape;
  EXPECT_EQ(digest_of_durations(Shape::normal), "7dea15936d08c9c49821b78d2b0db3aa");
  EXPECT_EQ(digest_of_durations(Shape::lognormal), "150ab362be16179691b336b5294c17c9");
  EXPECT_EQ(digest_of_durations(Shape::exponential), "14211455163d285b61d776f26d0a57ad");
  EXPECT_EQ(digest_of_durations(Shape::pareto), "83b73b73cb6a127bd8ca84efe9db7286");
}

}  // namespace
}  // namespace hearsay::sim
