// The check for determinism, on fake runs that differ where the test wants it.

#include "runner/determinism.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "base/check.hpp"
#include "metrics/event_digest.hpp"
#include "runner/worlds.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using metrics::Event;
using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::ThrowsMessage;

using Teller = std::function<void(metrics::EventSink&)>;

/// At each instant i below `count`, node i learns a version. Only at the last instant, node `last` does
/// instead.
Teller deliveries(NodeId count, NodeId last) {
  return [=](metrics::EventSink& sink) {
    for (NodeId node = 0; node < count; ++node)
      sink.happened(
          {.at = node, .kind = Event::Kind::learn, .version = 1, .to = node + 1 == count ? last : node});
  };
}

TEST(FirstDifference, OfTheSameEventsIsNone) {
  EXPECT_FALSE(runner::first_difference({}, deliveries(0, 0), deliveries(0, 0)));
  EXPECT_FALSE(runner::first_difference({}, deliveries(1'000, 7), deliveries(1'000, 7)));
}

TEST(FirstDifference, IsShownWithBothLines) {
  const auto difference = runner::first_difference({}, deliveries(1'000, 7), deliveries(1'000, 8));
  ASSERT_TRUE(difference);
  EXPECT_EQ(difference->line, 1'000U);
  EXPECT_EQ(difference->first,
            R"({"t_us":999,"event":"learn","version":1,"node":7,"life":0,"from":0,"sent_us":0})");
  EXPECT_EQ(difference->second,
            R"({"t_us":999,"event":"learn","version":1,"node":8,"life":0,"from":0,"sent_us":0})");
}

TEST(FirstDifference, MayBeThatOneTraceHasEnded) {
  const auto longer = runner::first_difference({}, deliveries(2, 1), deliveries(1, 0));
  ASSERT_TRUE(longer);
  EXPECT_EQ(longer->line, 2U);
  EXPECT_EQ(longer->second, "");
  const auto shorter = runner::first_difference({}, deliveries(0, 0), deliveries(1, 0));
  ASSERT_TRUE(shorter);
  EXPECT_EQ(shorter->line, 1U);
  EXPECT_EQ(shorter->first, "");
}

TEST(FirstDifference, OrderWithinAnInstantIsNone) {
  const auto pair = [](NodeId first, NodeId second) {
    return [=](metrics::EventSink& sink) {
      for (const NodeId node : {first, second}) sink.happened({.kind = Event::Kind::learn, .to = node});
    };
  };
  EXPECT_FALSE(runner::first_difference({}, pair(1, 2), pair(2, 1)));
}

/// A fake world. Each run reports the next planned list of events.
class Planned {
 public:
  struct One {
    Teller tell;
    bool interrupted = false;
  };

  explicit Planned(std::vector<One> runs) : runs_(std::move(runs)) {}

  runner::Run run() {
    return [this](const scenario::Scenario& scenario, engine::Observer& observer) {
      const One& one = runs_.at(done_++);
      one.tell(*observer.events());
      metrics::Outcome outcome;
      outcome.seed = scenario.seed;
      outcome.interrupted = one.interrupted;
      return outcome;
    };
  }

  std::size_t done() const { return done_; }

 private:
  std::vector<One> runs_;
  std::size_t done_ = 0;
};

metrics::Outcome check(Planned& world) {
  scenario::Scenario scenario;
  scenario.seed = 7;
  engine::Observer observer;
  return runner::checked(world.run(), world.run())(scenario, observer);
}

const Teller kOne = deliveries(3, 8);
const Teller kOther = deliveries(3, 9);

TEST(Checked, TheSameEventsGiveTheOutcomeWithTheirDigest) {
  Planned world({{kOne}, {kOne}});
  metrics::EventDigest digest;
  kOne(digest);
  EXPECT_EQ(check(world).trace_digest, digest.digest());
  EXPECT_EQ(world.done(), 2U);
}

TEST(Checked, ADifferenceIsABugAndShown) {
  Planned world({{kOne}, {kOther}, {kOne}, {kOther}});
  EXPECT_THAT([&] { check(world); },
              ThrowsMessage<Bug>(AllOf(HasSubstr("seed 7 gave two different traces, with the digests "),
                                       EndsWith("the first event that differs is in line 3 of the traces:\n"
                                                "  "
                                                "{\"t_us\":2,\"event\":\"learn\",\"version\":1,\"node\":8,"
                                                "\"life\":0,\"from\":0,\"sent_us\":0}\n"
                                                "  "
                                                "{\"t_us\":2,\"event\":\"learn\",\"version\":1,\"node\":9,"
                                                "\"life\":0,\"from\":0,\"sent_us\":0}"))));
}

TEST(Checked, AnEndOfATraceIsShown) {
  Planned world({{kOne}, {kOther}, {deliveries(1, 0)}, {deliveries(0, 0)}});
  EXPECT_THAT([&] { check(world); }, ThrowsMessage<Bug>(EndsWith("(the trace has ended)")));
}

TEST(Checked, ADifferenceThatDoesNotComeAgainIsSaid) {
  Planned world({{kOne}, {kOther}, {kOne}, {kOne}});
  EXPECT_THAT([&] { check(world); }, ThrowsMessage<Bug>(EndsWith("gave the same events")));
}

TEST(Checked, WhatIsInterruptedIsNotCompared) {
  Planned first({{kOne, true}});
  EXPECT_TRUE(check(first).interrupted);
  Planned second({{kOne}, {kOther, true}});
  EXPECT_TRUE(check(second).interrupted);
  Planned third({{kOne}, {kOther}, {kOne}, {kOther, true}});
  EXPECT_THAT([&] { check(third); }, ThrowsMessage<Bug>(HasSubstr("; interrupted before")));
}

TEST(CheckDeterminism, PassesInEveryDeterministicWorldAndIsRefusedInOthers) {
  const Folder directory;
  const std::string file = directory.write("it.toml", quick());
  for (const runner::WorldKind& world : runner::worlds()) {
    const Ended ended =
        hearsay({"run", file, "--world", std::string(world.name), "--repeat", "3", "--check-determinism"});
    EXPECT_EQ(ended.exit_code, world.deterministic ? 0 : 64) << world.name << ended.out << ended.err;
    EXPECT_THAT(ended.err, world.deterministic ? HasSubstr("") : HasSubstr("add --world sim")) << world.name;
  }
}

}  // namespace
}  // namespace hearsay::cli
