#pragma once

// Stores as tests fill them.

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <limits>
#include <string>
#include <utility>

#include "store/store.hpp"

namespace hearsay::store {

/// A temporary folder that is deleted after the test.
class InAFolder : public ::testing::Test {
 protected:
  InAFolder() {
    std::string pattern = ::testing::TempDir() + "hearsay-store-XXXXXX";
    directory_ = mkdtemp(pattern.data());
  }
  ~InAFolder() override { std::filesystem::remove_all(directory_); }

  std::string path() const { return directory_ / "it.db"; }

  std::filesystem::path directory_;
};

/// What one row of a store shows.
inline StoredRow loaded(Store& store, std::size_t row) { return std::move(store.load({&row, 1}).front()); }

/// A row of one setting.
inline Settings fanout(const std::string& value) { return {Setting{"gossip.fanout", value}}; }

/// A plan of three rows.
inline SweepPlan three_rows() {
  return {.program = "hearsay 1.0",
          .command = "hearsay sweep it.toml --store it.db",
          .file = "it.toml",
          .scenario = "name = \"it\"\nseed = 7\n",
          .repeat = 2,
          .rows = {fanout("2"), fanout("3"), fanout("4")}};
}

/// A row with a different value in every field: two runs of two versions, one of them lost, and two faults.
inline StoredRow all_kinds(std::uint64_t seed = 7) {
  metrics::Outcome outcome;
  outcome.world = "live";
  outcome.seed = seed;
  outcome.runs = 2;
  outcome.nodes = 50;
  outcome.duration = 123'456'789;
  outcome.unit = metrics::SamplingUnit::run;
  for (const std::uint32_t run : {0U, 1U}) {
    metrics::VersionRecord committed{.run = run, .version = 1, .end = metrics::VersionEnd::committed};
    committed.published = 1'000'000;
    committed.committed = 3'000'001 + run;
    committed.required = committed.holding = 50;
    committed.deliveries = 52;
    committed.sent = 753;
    committed.overtaken = 3;
    committed.last_learned = 3'000'001;
    metrics::VersionRecord lost{.run = run, .version = 2, .end = metrics::VersionEnd::lost};
    lost.published = 2'000'000;
    lost.required = 50;
    lost.dropped = {{0, 31}, {1, 2}};
    lost.refused = 3 + run;
    lost.down = 4;
    lost.coverage = 0.25;
    lost.earliest = 2'500'000;
    lost.latest = 4'500'000;
    lost.unsure = true;
    outcome.versions.insert(outcome.versions.end(), {committed, lost});
  }
  outcome.messages = {15'030, 10'521, 4'500, 8, 1, 5, 6, 7, 9, 45'090};
  outcome.run_values = {{1.5, std::numeric_limits<double>::infinity()},
                        {std::numeric_limits<double>::quiet_NaN(), std::numeric_limits<double>::quiet_NaN()}};
  outcome.phases = {{"warmup", 1, 2, 3, 4}, {"bad wifi", 5, 6, 7, 8}};
  metrics::FaultHits drop{.name = "bad wifi", .kind = "drop", .eligible = 15'030, .hit = 4'500};
  drop.opened = drop.independent = true;
  drop.expected_hits = 15'030 * 0.3;
  drop.chance = 0.3;
  drop.units = {4'000, 300, 150, 50};
  metrics::FaultHits kill{.name = "crash", .kind = "kill", .eligible = 3, .hit = 2};
  kill.on_nodes = kill.off = kill.shared = true;
  kill.times = {4'000'000, 4'000'000, 5'000'000};
  kill.instants = 4;
  outcome.faults = {drop, kill};
  outcome.recovery = {.longest = kNever, .unhealed = 1};
  outcome.served = {.apart = {{1, "k1", 70, {4, 2}, 3}, {1, "k2", 80, {9}, 5}},
                    .staleness = {.p50 = 40, .p99 = 50, .max = kNever},
                    .beaten = 2};
  outcome.programs = metrics::ProgramResult{
      .findings = {{0, "version 1 is gone", {"not-kept", "keep it"}, 1, kInitiator, kNever, {}, "gone"},
                   {0, "node 4 ended", {"crashes", "keep running"}, 0, 4, 60, {}, "crashes"},
                   {1, "node 3 lacks 2", {"not-retried", "send it again"}, 2, 3, 61, {}, "missing"},
                   {1, "reads go backwards", {"reads-go-back", "keep it"}, 0, 2, 62},
                   {1, "of a later check", {"new", "mend it"}, 0, 1, 20, {}, "unknown to this release"}},
      .stats = {{{"detection", {2, 12, 5, 7, 1, 3}}, {"merge", {1, 0, kNever, kNever}}},
                {{"merge", {}}, {"unknown to this release", {1, 1, 1, 1}}}},
      .unanswered = 6,
      .busy = true,
      .repeats = "a second run was the same",
      .missing = 7,
      .cut_short = true,
      .work = 8,
      .service_messages = 9,
      .precision = 11,
      .maelstrom = {21, 22, 23, 24, 25, 26, 27, 28, 29, 30}};
  outcome.trace_digest = {0xFEDCBA9876543210, 0x1};
  outcome.learned_digest = {0x1, 0xFEDCBA9876543210};
  outcome.lag = {.p50 = 10, .p99 = 20, .max = 30};
  return {outcome, 0.1 + 0.2, {"hearsay 1.0"}};
}

}  // namespace hearsay::store
