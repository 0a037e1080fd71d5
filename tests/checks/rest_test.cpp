// Checks that hold a run against its own beginning, or against one without faults.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

#include "checks/evaluation/flood.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::HasSubstr;

/// The warnings of a run without writes in which a fault hits 24 times, and node 0 uses `amount` in each
/// repeat. Without faults it uses nothing.
std::vector<metrics::Finding> after_repeats(std::uint64_t metrics::ResourceUsage::* what,
                                            const std::function<std::uint64_t(std::uint64_t)>& amount) {
  scenario::Scenario scenario = written_server();
  scenario.publish.versions = 0;
  scenario::Fault& flap = scenario.faults.emplace_back();
  flap.name = "flap";
  flap.window.every = 10 * kSecond;
  Written run(scenario);
  history::FaultFreeReference calm = {true};
  for (std::uint64_t repeat = 0; repeat < 24; ++repeat) {
    metrics::ResourceUsage usage = {static_cast<Tick>(10 * repeat + 1) * kSecond, 0};
    usage.*what = amount(repeat);
    run.add(history::Message{usage.at, 0, 1, history::Message::Type::dropped, 1});
    run.add(usage);
    calm.usage.push_back(metrics::ResourceUsage{usage.at, 0});
  }
  run.conclude(240 * kSecond);
  run.add(calm);
  return run.finish().findings_of(kWarning);
}

TEST(Growth, WhatGrowsWithEachRepeatIsTold) {
  EXPECT_EQ(
      after_repeats(&metrics::ResourceUsage::memory, [](auto i) { return (4 + i) << 20; }).at(0).kind.name,
      "leaks-memory");
  EXPECT_EQ(
      after_repeats(&metrics::ResourceUsage::largest, [](auto i) { return 200 + 20 * i; }).at(0).kind.name,
      "packets-grow");
}

TEST(Growth, APoolOrALateCollectorIsNoLeak) {
  EXPECT_TRUE(after_repeats(&metrics::ResourceUsage::sockets, [](std::uint64_t i) {
                return 4 * std::min<std::uint64_t>(i, 17);
              }).empty());
  EXPECT_TRUE(after_repeats(&metrics::ResourceUsage::threads, [](auto i) { return 8 + i / 5; }).empty());
  EXPECT_TRUE(after_repeats(&metrics::ResourceUsage::memory, [](auto i) { return (2 + i) << 18; }).empty());
  EXPECT_TRUE(
      after_repeats(&metrics::ResourceUsage::memory, [](auto i) { return (100 + 2 * i) << 20; }).empty());
}

/// Packets connect all nodes, so the cluster has no islands.
void connect_all(Written& run, const scenario::Scenario& scenario, Tick at) {
  for (NodeId node = 1; node < scenario.cluster.nodes; ++node) {
    run.add(history::Message{at, 0, node, history::Message::Type::delivered});
    run.add(history::Message{at, node, 0, history::Message::Type::delivered});
  }
}

/// Node 0 sends a packet each second until `busy_until`, and a fault-free run sends so many in ten.
std::vector<metrics::Finding> after_traffic(Tick busy_until, std::uint64_t calm) {
  scenario::Scenario scenario = written_server();
  scenario.faults.emplace_back();
  Written run(scenario);
  for (Tick at = kSecond; at < 5 * kMinute; at += kSecond) {
    if (at < busy_until) run.add(history::Message{at, 0, 1, history::Message::Type::sent});
    connect_all(run, scenario, at);
    run.add(history::InstantEnd{at});
    if (at != kMinute) continue;
    run.conclude(at);
    run.add(history::FaultFreeReference{true, calm});
    run.add(history::PhaseChange{at, history::Phase::rest});
  }
  EXPECT_FALSE(run.checks().are_undecided());
  const metrics::ProgramResult found = run.finish();
  EXPECT_EQ(found.stats_of("traffic").value().sum, 10);
  return found.findings_of("restless");
}

TEST(Rest, OnlyTrafficThatStaysFarAboveThatOfACalmRunIsAStorm) {
  EXPECT_THAT(after_traffic(kNever, 0).at(0).text,
              HasSubstr("still send 10 packets in 10s, 10 of them from node 0 to node 1"));
  EXPECT_TRUE(after_traffic(3 * kMinute, 0).empty());
  EXPECT_TRUE(after_traffic(kNever, 7).empty());
}

TEST(Rest, AFaultFromTheStartNeedsAReferenceRunOnlyForMuchTraffic) {
  const auto is_undecided_with = [](Duration between_packets) {
    scenario::Scenario scenario = written_server();
    scenario.faults.emplace_back();
    Written run(scenario);
    for (Tick at = between_packets / 2; at < 20 * kSecond; at += between_packets) {
      run.add(history::Message{at, 0, 1, history::Message::Type::sent});
      connect_all(run, scenario, at);
      run.add(history::InstantEnd{at});
    }
    run.conclude(20 * kSecond);
    return run.checks().are_undecided();
  };
  EXPECT_FALSE(is_undecided_with(100 * kMillisecond));
  EXPECT_TRUE(is_undecided_with(kMillisecond));
}

TEST(Rest, OnlyPacketsAmongTheNodesThatAreUpMakeAStorm) {
  for (const NodeId receiver : {1U, 2U}) {
    scenario::Scenario scenario = written_server();
    scenario.faults.emplace_back();
    Written run(scenario);
    run.add(history::NodeChange{0, 2, history::NodeChange::Type::killed});
    for (Tick at = kSecond; at < 5 * kMinute; at += kSecond) {
      run.add(history::Message{at, 0, receiver, history::Message::Type::sent});
      connect_all(run, scenario, at);
      run.add(history::InstantEnd{at});
      if (at != kMinute) continue;
      run.conclude(at);
      run.add(history::FaultFreeReference{true, 0});
      run.add(history::PhaseChange{at, history::Phase::rest});
    }
    EXPECT_EQ(run.finish().stats_of("restless").value().sum, receiver == 1 ? 1 : 0);
  }
}

TEST(Rest, ANodeWithAnEmptyDiskCountsOnceItHasRejoined) {
  for (const bool rejoins : {false, true}) {
    scenario::Scenario scenario = written_server();
    scenario.faults.emplace_back();
    Written run(scenario);
    using Change = history::NodeChange;
    run.add(Change{
        .at = kSecond, .node = 2, .what = Change::Type::wiped, .by = 1, .stop_mode = Change::StopMode::stop});
    for (const Change::Type what : {Change::Type::starts, Change::Type::ready})
      run.add(Change{2 * kSecond, 2, what});
    const VersionIndex write = run.write(3 * kSecond, 0);
    if (rejoins) run.read(4 * kSecond, 2, {write});
    EXPECT_EQ(run.end().unevaluated.contains(kRestless), !rejoins);
  }
}

/// Nodes 0 and 1 send each other 20 packets in each second between two times. The run ends after a minute,
/// and then spends its budget.
bool has_endless_exchange(Tick from, Tick until, std::uint64_t without_faults) {
  scenario::Scenario scenario = written_server();
  scenario.faults.emplace_back().window.at = kSecond;
  Written run(scenario);
  run.add(history::OpenFaults{kSecond, {1}});
  run.add(history::OpenFaults{2 * kSecond, {}});
  for (Tick at = 2 * kSecond; at <= 2 * kMinute; at += kSecond) {
    for (NodeId i = 0; i < 40 && at >= from && at <= until; ++i)
      run.add(history::Message{at, i % 2, 1 - i % 2, history::Message::Type::sent});
    run.add(history::InstantEnd{at});
    if (at == kMinute) run.conclude(at);
  }
  if (run.checks().need_reference()) run.add(history::FaultFreeReference{false, without_faults});
  run.found().cut_short = true;
  return std::ranges::any_of(run.finish().findings, [](const metrics::Finding& each) {
    return each.kind.name == kEndlessExchange.name;
  });
}

TEST(Rest, AnEndlessExchangeIsNoTimerAndNoLastWrite) {
  EXPECT_TRUE(has_endless_exchange(0, kNever, 0));
  EXPECT_FALSE(has_endless_exchange(0, kNever, 400)) << "it also comes without faults";
  EXPECT_FALSE(has_endless_exchange(50 * kSecond, kNever, 0)) << "a slow timer has just fired";
  EXPECT_FALSE(has_endless_exchange(61 * kSecond, kNever, 0)) << "clients write again";
}

TEST(Floods, OneThatCutsInterruptCountsIfItHasMostPackets) {
  const auto floods = [](int in_quiet_second, bool goes_on) {
    Written run(written_server());
    const metrics::MessageCounts messages;
    FloodMeter meter(run.history(), messages);
    for (Tick at = 0; at <= 200 * kSecond; at += kSecond)
      for (int i = 0; i < ((at >= 180 * kSecond && at < 188 * kSecond) || (goes_on && at == 200 * kSecond)
                               ? 1'000
                               : in_quiet_second);
           ++i)
        meter.observe(history::Message{at, 0, 1, history::Message::Type::delivered});
    return meter.is_high(200 * kSecond);
  };
  EXPECT_TRUE(floods(10, true));
  EXPECT_FALSE(floods(100, true));
  EXPECT_FALSE(floods(10, false)) << "a burst that has ended by itself is no flood";
}

TEST(Floods, OneIsPlainWithoutABudgetOnceItLastsOrMultiplies) {
  const auto packets_until_plain = [](int in_second, std::uint64_t in_flight = 0) {
    Written run(written_server());
    const metrics::MessageCounts messages = {.in_flight = in_flight};
    FloodMeter meter(run.history(), messages);
    for (int count = 1; count <= 100'000; ++count) {
      const Tick at = count / in_second * kSecond;
      meter.observe(history::Message{at, 0, 1, history::Message::Type::delivered});
      if (meter.is_obvious_flood(at)) return count;
    }
    return 0;
  };
  EXPECT_EQ(packets_until_plain(2'000), 60'000);
  EXPECT_EQ(packets_until_plain(1'000'000, 50'000), 50'000);
  EXPECT_EQ(packets_until_plain(50'000, 4'000), 0) << "a snapshot ends by itself";
  EXPECT_EQ(packets_until_plain(500), 0) << "a storm only warns";
}

TEST(Rest, TrafficAsBeforeTheFaultsNeedsNoSecondRun) {
  for (const int packets : {1, 2}) {
    scenario::Scenario scenario = written_server();
    scenario.faults.emplace_back().window.at = 10 * kSecond;
    Written run(scenario);
    for (Tick at = 0; at < kMinute; at += kSecond) {
      for (int i = 0; i < (at < 10 * kSecond ? 1 : packets); ++i)
        run.add(history::Message{at, 0, 1, history::Message::Type::sent});
      connect_all(run, scenario, at);
      run.add(history::InstantEnd{at});
    }
    run.conclude();
    EXPECT_EQ(run.checks().are_undecided(), packets == 2);
  }
}

std::uint64_t duplicates_in(const std::vector<std::vector<VersionIndex>>& news, bool restarts) {
  Written run(written_server());
  for (int i = 0; i < 2; ++i) run.write(kSecond, 0);
  for (const std::vector<VersionIndex>& versions : news) {
    run.add(history::Sample{2 * kSecond, 1, versions, false});
    if (restarts) run.add(history::NodeChange{2 * kSecond, 1, history::NodeChange::Type::killed});
  }
  return run.end().count_of("duplicates");
}

TEST(Duplicates, CountWithinOneLifeAndBeyondWhatAPatternAlwaysFinds) {
  EXPECT_EQ(duplicates_in({{0}, {1}, {0}}, false), 1U);
  EXPECT_EQ(duplicates_in({{0}, {1}, {0}}, true), 0U);
  EXPECT_EQ(duplicates_in({{0}, {0}, {1}, {1}}, false), 0U);
}

/// Node 2 is paused from 1 s to 31 s. Node 0 takes a write at 2 s, which node 1 shows at `seen`.
std::uint64_t stalls_if(Tick seen, Duration usual) {
  scenario::Scenario scenario = written_server();
  scenario.faults.emplace_back().effect = scenario::Effect::pauses;
  Written run(scenario);
  run.add(history::NodeChange{kSecond, 2, history::NodeChange::Type::paused});
  run.add(history::Sample{seen, 1, {run.write(2 * kSecond, 0)}, false});
  run.add(history::NodeChange{31 * kSecond, 2, history::NodeChange::Type::resumed});
  run.conclude();
  run.add(history::FaultFreeReference{true, 0, usual});
  return run.finish().count_of("stalled");
}

TEST(Progress, SlowIsNotWrong) {
  EXPECT_EQ(stalls_if(31 * kSecond, 2 * kSecond), 1U);
  EXPECT_EQ(stalls_if(31 * kSecond, 30 * kSecond), 0U);
  EXPECT_EQ(stalls_if(9 * kSecond, 2 * kSecond), 0U);
}

}  // namespace
}  // namespace hearsay::checks
