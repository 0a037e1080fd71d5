// What the initiator does when nobody answers it.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

/// The messages that the initiator sends.
class Sent final : public Observer, private metrics::EventSink {
 public:
  explicit Sent(const std::string& more, const std::string& latency = "100ms")
      : scenario_(testing::written("cluster.nodes = 30\npublish.versions = 1\npublish.deadline = \"10s\"\n"
                                   "network.latency = \"" +
                                   latency + "\"\n" + more)),
        outcome_(sim::run(scenario_, *this)) {}

  /// The time of each message, in seconds.
  const std::vector<double>& at() const { return at_; }
  const std::vector<NodeId>& to() const { return to_; }
  const metrics::VersionRecord& version() const { return outcome_.versions.at(0); }

 private:
  metrics::EventSink* events() override { return this; }
  void happened(const metrics::Event& event) override {
    if (event.kind != metrics::Event::Kind::send || event.from != kInitiator || event.copy != 0) return;
    at_.push_back(static_cast<double>(event.at) / kSecond);
    to_.push_back(event.to);
  }

  std::vector<double> at_;
  std::vector<NodeId> to_;
  scenario::Scenario scenario_;
  metrics::Outcome outcome_;
};

using Times = std::vector<double>;

TEST(Retry, ThereIsOneTryWhereItIsAnswered) {
  EXPECT_EQ(Sent("").at(), (Times{1, 1, 1}));
  EXPECT_EQ(Sent("", "9s").at(), (Times{1, 1, 1})) << "slowness is no failure";
}

TEST(Retry, ComesAfterAnIntervalWithOtherTargets) {
  const Sent sent("fault = [{ name = \"a\", kind = \"drop\", probability = 1, for = \"3500ms\" }]");
  EXPECT_EQ(sent.at(), (Times{1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4}));
  EXPECT_EQ(sent.version().end, metrics::VersionEnd::committed);
  EXPECT_NE(std::vector(sent.to().begin(), sent.to().begin() + 3),
            std::vector(sent.to().begin() + 3, sent.to().begin() + 6));
}

TEST(Retry, EndsWithTheDeadline) {
  const Sent sent("fault = [{ name = \"a\", kind = \"drop\", probability = 1 }]");
  EXPECT_EQ(sent.at().size(), 30U) << "one try a second, from 1 s to 10 s";
  EXPECT_TRUE(sent.version().never_entered());
}

TEST(Retry, OneAnswerIsEnough) {
  const std::string all_but_one = R"(publish.fanout = 30
fault = [{ name = "a", kind = "drop", probability = 1, from = "initiator", to = "0..28" }])";
  EXPECT_EQ(Sent(all_but_one).at().size(), 30U);
}

TEST(Retry, FollowsLostAnswersToo) {
  for (const char* fault : {R"(kind = "drop", what = "response", probability = 1)",
                            R"(kind = "partition", between = ["0..29", "initiator"], direction = "one-way")",
                            R"(kind = "corrupt", probability = 1)", R"(kind = "reset", probability = 1)"})
    EXPECT_EQ(Sent("fault = [{ name = \"a\", for = \"2500ms\", " + std::string(fault) + " }]").at(),
              (Times{1, 1, 1, 2, 2, 2, 3, 3, 3}))
        << fault;
}

TEST(Retry, FollowsWhenAllNodesThatWereToldAreDown) {
  const Sent sent(
      R"(fault = [{ name = "a", kind = "kill", nodes = "*", at = "1050ms", restart_after = "1500ms" }])");
  EXPECT_EQ(sent.at(), (Times{1, 1, 1, 2, 2, 2, 3, 3, 3}));
  EXPECT_EQ(sent.version().end, metrics::VersionEnd::committed);
}

TEST(Retry, WaitsForTheLastFailure) {
  const Sent sent(R"(fault = [{ name = "a", kind = "kill", nodes = "*", at = "2s", restart_after = "1s" }])",
                  "1500ms");
  EXPECT_EQ(sent.at(), (Times{1, 1, 1, 2.5, 2.5, 2.5})) << "the first messages arrive at 2.5 s";
}

TEST(Retry, CanBeTurnedOff) {
  EXPECT_EQ(Sent("publish.retry = false\nfault = [{ name = \"a\", kind = \"drop\", probability = 1 }]").at(),
            (Times{1, 1, 1}));
}

}  // namespace
}  // namespace hearsay::engine
