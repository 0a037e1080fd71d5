// The events of a run, which `--trace` writes, against its result.

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "tests/sim/any_scenario.hpp"
#include "tests/sim/listener.hpp"
#include "tests/support/build.hpp"

namespace hearsay::sim {
namespace {

using metrics::Event;

constexpr std::uint64_t kHeardScenarios = testing::kSlowBuild ? 20 : 1'000;

/// Calls `each` with the events of scenarios of all kinds.
template <typename Each>
void for_any_run(Each each) {
  for (std::uint64_t number = 500'000; number < 500'000 + kHeardScenarios; ++number) {
    SCOPED_TRACE(number);
    each(listen(any_protocol(number)));
    if (::testing::Test::HasFailure()) return;
  }
}

TEST(Events, AreToldInOrderOfTime) {
  for_any_run([](const Listener& heard) {
    EXPECT_FALSE(heard.late);
    EXPECT_TRUE(std::ranges::is_sorted(heard.all, {}, &Event::at));
  });
}

TEST(Events, AddUpToTheAccount) {
  for_any_run([](const Listener& heard) {
    std::map<Event::Kind, std::uint64_t> counts;
    std::uint64_t dropped = 0;
    std::uint64_t rejected = 0;
    std::uint64_t copies = 0;
    for (const Event& event : heard.all) {
      ++counts[event.kind];
      if (event.kind == Event::Kind::send) dropped += event.fault == kNoFault ? 0 : 1;
      if (event.kind == Event::Kind::send) copies += event.copy == 0 ? 0 : 1;
      if (event.kind == Event::Kind::deliver) rejected += event.marks == 0 ? 0 : 1;
    }
    const metrics::MessageCounts& messages = heard.outcome.messages;
    EXPECT_EQ(counts[Event::Kind::send], messages.sent);
    EXPECT_EQ(counts[Event::Kind::deliver], messages.delivered);
    EXPECT_EQ(counts[Event::Kind::fail], messages.failed);
    EXPECT_EQ(dropped, messages.dropped);
    EXPECT_EQ(rejected, messages.rejected);
    EXPECT_EQ(copies, messages.duplicated);
  });
}

TEST(Events, TellEveryLearningAndCommitOfEveryVersion) {
  for_any_run([](const Listener& heard) {
    std::map<Version, metrics::VersionRecord> told;
    for (const Event& event : heard.all) {
      metrics::VersionRecord& version = told[event.version];
      if (event.kind == Event::Kind::commit) version.committed = event.at;
      if (event.kind != Event::Kind::learn) continue;
      ++version.deliveries;
      version.last_learned = event.at;
      EXPECT_LT(event.left, event.at) << "when the message with the version was sent";
    }
    for (const metrics::VersionRecord& version : heard.outcome.versions) {
      EXPECT_EQ(told[version.version].committed, version.committed);
      EXPECT_EQ(told[version.version].deliveries, version.deliveries);
      EXPECT_EQ(told[version.version].last_learned, version.last_learned);
    }
  });
}

/// Openings that follow one another without a gap count as one.
TEST(Events, OpenAndCloseEachFaultInTurn) {
  std::size_t told = 0;
  for_any_run([&told](const Listener& heard) {
    std::set<FaultId> open;
    for (const Event& event : heard.all) {
      if (event.kind != Event::Kind::open && event.kind != Event::Kind::close) continue;
      const bool opens = event.kind == Event::Kind::open;
      EXPECT_TRUE(opens ? open.insert(event.fault).second : open.erase(event.fault) == 1) << event.at;
      ++told;
    }
  });
  EXPECT_GT(told, kHeardScenarios);
}

}  // namespace
}  // namespace hearsay::sim
