// Every field of a row must be read back as it was written.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <bit>

#include <tuple>

#include "tests/store/filled.hpp"

namespace hearsay::store {
namespace {

using metrics::Outcome;

// These functions name all fields of a structure. If it gets a new field, they no longer compile, as a
// reminder that the store must keep the field. The store leaves out what foreign clients did, and what
// versions carried. It also leaves out how a late machine may have changed recovery and messages, since the
// facts include this. A stored row is never merged with other runs.
auto parts(const metrics::DroppedMessages& taken) {
  const auto& [fault, messages] = taken;
  return std::tuple(fault, messages);
}

auto parts(const metrics::VersionRecord& record) {
  const auto& [run, version, end, published, committed, required, holding, deliveries, sent, last_learned,
               taken, refused, foreign, down, overtaken, write, coverage, arrived, earliest, latest, unsure,
               sure, down_nodes, returned, kills] = record;
  static_cast<void>(write);
  static_cast<void>(foreign);
  static_cast<void>(sure);
  static_cast<void>(down_nodes);
  std::vector<decltype(parts(taken[0]))> by_fault;
  for (const metrics::DroppedMessages& each : taken) by_fault.push_back(parts(each));
  return std::tuple(run, version, end, published, committed, required, holding, deliveries, sent, last_learned,
                    by_fault, refused, down, overtaken, earliest, latest, unsure, coverage, arrived, returned,
                    kills);
}

auto parts(const metrics::MessageCounts& messages) {
  const auto& [sent, delivered, dropped, failed, in_flight, duplicated, delayed, rejected, foreign, bytes] =
      messages;
  return std::tuple(sent, delivered, dropped, failed, in_flight, duplicated, delayed, rejected, foreign,
                    bytes);
}

auto parts(const metrics::FaultHits& fault) {
  const auto& [name, kind, eligible, hit, on_nodes, off, opened, shared, expected_hits, chance, independent,
               times, instants, units, victims, began] = fault;
  const auto& [datagrams, packets, requests, responses] = units;
  return std::tuple(name, kind, eligible, hit, on_nodes, off, opened, shared, expected_hits, chance,
                    independent, times, instants, datagrams, packets, requests, responses, victims, began);
}

/// As bits, since NaN equals nothing.
auto parts(const metrics::RunValue& fact) {
  const auto& [least, greatest, seen] = fact;
  static_cast<void>(seen);
  return std::tuple(std::bit_cast<std::uint64_t>(least), std::bit_cast<std::uint64_t>(greatest));
}

auto parts(const metrics::PhaseMessages& phase) {
  const auto& [name, sent, dropped, duplicated, delayed] = phase;
  return std::tuple(name, sent, dropped, duplicated, delayed);
}

auto parts(const std::optional<metrics::Recovery>& recovery) {
  const auto& [longest, unhealed, late] = recovery.value_or(metrics::Recovery{-1, 0});
  static_cast<void>(late);
  return std::tuple(longest, unhealed);
}

auto parts(const std::optional<metrics::DurationQuantiles>& lag) {
  const auto& [p50, p99, max] = lag.value_or(metrics::DurationQuantiles{-1, 0, 0});
  return std::tuple(p50, p99, max);
}

auto parts(const metrics::DivergentKey& apart) {
  const auto& [run, key, since, behind, newest] = apart;
  return std::tuple(run, key, since, behind, newest);
}

auto parts(const metrics::Finding& finding) {
  return std::tuple(finding.run, finding.text, finding.kind.name, finding.kind.should, finding.version,
                    finding.node, finding.at, finding.metric);
}

template <typename Record>
auto parts(const std::vector<Record>& records) {
  std::vector<decltype(parts(records[0]))> all;
  for (const Record& record : records) all.push_back(parts(record));
  return all;
}

auto parts(const std::optional<metrics::ServedValues>& served) {
  const auto& [apart, staleness, late, beaten] = served.value_or(metrics::ServedValues{});
  static_cast<void>(late);
  return std::tuple(served.has_value(), parts(apart), staleness.p50, staleness.p99, staleness.max, beaten);
}

auto parts(const std::optional<metrics::ProgramResult>& programs) {
  const auto& [findings, figures, unanswered, busy, repeats, missing, cut_short, work, service_messages,
               precision, maelstrom, unevaluated, inapplicable, worst_cases, traffic, builds, phrases, stack,
               description_error, healed, too_many_nodes_crashed, has_changed_files, seems_in_memory, effort,
               waits, confirmed_causes, concluded, sometimes, journal, bounds, requests] =
      programs.value_or(metrics::ProgramResult{});
  static_cast<void>(std::tie(unevaluated, traffic, sometimes, journal));
  const auto& [operations, answered, messages, stable, stale, lost, median, p95, p99, max] = maelstrom;
  return std::tuple(programs.has_value(), parts(findings), figures, unanswered, busy, repeats, missing,
                    cut_short, work, service_messages, precision,
                    std::tuple(operations, answered, messages, stable, stale, lost, median, p95, p99, max));
}

void expect_same(const StoredRow& a, const StoredRow& b) {
  const auto& [world, seed, runs, nodes, duration, interrupted, unit, sequential, versions, foreign, meddled,
               near_windows, messages, phases, faults, recovery, served, programs, facts, trace_digest,
               learned_digest, lag, restarted, clock, outline] = a.outcome;
  EXPECT_FALSE(outline);
  EXPECT_EQ(restarted.named.size(), b.outcome.restarted.named.size());
  EXPECT_TRUE(foreign.empty() && meddled == 0 && near_windows.sent == 0);
  EXPECT_EQ(std::tie(world, seed, runs, nodes, duration, interrupted, unit, sequential, trace_digest,
                     learned_digest),
            std::tie(b.outcome.world, b.outcome.seed, b.outcome.runs, b.outcome.nodes, b.outcome.duration,
                     b.outcome.interrupted, b.outcome.unit, b.outcome.sequential, b.outcome.trace_digest,
                     b.outcome.learned_digest));
  EXPECT_EQ(parts(versions), parts(b.outcome.versions));
  EXPECT_EQ(parts(messages), parts(b.outcome.messages));
  EXPECT_EQ(parts(phases), parts(b.outcome.phases));
  EXPECT_EQ(parts(faults), parts(b.outcome.faults));
  EXPECT_EQ(parts(recovery), parts(b.outcome.recovery));
  EXPECT_EQ(parts(served), parts(b.outcome.served));
  EXPECT_EQ(parts(lag), parts(b.outcome.lag));
  EXPECT_EQ(clock.has_value(), b.outcome.clock.has_value());
  EXPECT_EQ(parts(facts), parts(b.outcome.run_values));
  EXPECT_EQ(parts(programs), parts(b.outcome.programs));
  EXPECT_EQ(a.theory, b.theory);
  EXPECT_EQ(a.origin, b.origin);
}

class Rows : public InAFolder {};

TEST_F(Rows, AreReadAsTheyWereWritten) {
  Store store(path(), three_rows());
  store.keep(1, all_kinds());
  expect_same(loaded(store, 1), all_kinds());
}

// Otherwise this build could not read a store that another build has filled. The checksum covers `details` as
// stored text, so only a change of its keys may change this value.
TEST_F(Rows, HaveTheChecksumThatTheyEverHad) {
  StoredRow measured = all_kinds();
  measured.origin.method = 5;
  Store(path(), three_rows()).keep(0, measured);
  EXPECT_EQ(Database(path(), Database::Access::write).text("SELECT checksum FROM results"),
            "1ade7438403fc2c603bf53db558e589d");
}

TEST_F(Rows, MayLackWhatNotEveryRunHas) {
  StoredRow bare = all_kinds();
  bare.theory.reset();
  bare.outcome.recovery.reset();
  bare.outcome.trace_digest.reset();
  bare.outcome.lag.reset();
  bare.outcome.programs.reset();
  bare.outcome.phases.clear();
  bare.outcome.faults.clear();
  for (metrics::VersionRecord& version : bare.outcome.versions) version.dropped.clear();
  Store store(path(), three_rows());
  store.keep(0, bare);
  expect_same(loaded(store, 0), bare);
}

TEST_F(Rows, AreWholeInAnotherProcessToo) {
  {
    Store store(path(), three_rows());
    store.keep(2, all_kinds(5));
  }
  Store store(path());
  EXPECT_FALSE(store.has(0));
  ASSERT_TRUE(store.has(2));
  EXPECT_EQ(store.finished(), 1);
  expect_same(loaded(store, 2), all_kinds(5));
}

}  // namespace
}  // namespace hearsay::store
