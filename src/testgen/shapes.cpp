#include "testgen/shapes.hpp"

#include <algorithm>

namespace hearsay::testgen {
namespace {

using Steps = RunShape::Steps;
using Load = RunShape::Load;

/// Returns one cycle of the shapes (templates for generated runs), in which each appears `weight` times,
/// evenly spread (smooth weighted round robin).
std::vector<const RunShape*> cycle_of(const SearchScale& scale, std::uint64_t RunShape::* weight) {
  std::int64_t total = 0;
  for (const RunShape& shape : scale.shapes) total += static_cast<std::int64_t>(shape.*weight);
  std::vector<std::int64_t> credits(scale.shapes.size());
  std::vector<const RunShape*> cycle;
  while (std::ssize(cycle) < total) {
    for (std::size_t i = 0; i < credits.size(); ++i)
      credits[i] += static_cast<std::int64_t>(scale.shapes[i].*weight);
    const auto next = std::ranges::max_element(credits);
    *next -= total;
    cycle.push_back(&scale.shapes[static_cast<std::size_t>(next - credits.begin())]);
  }
  return cycle;
}

/// Returns how many of the first `runs` entries of the endlessly repeated `cycle` have these `steps`.
std::uint64_t count_in(const std::vector<const RunShape*>& cycle, std::uint64_t runs, Steps steps) {
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < cycle.size(); ++i)
    if (cycle[i]->steps == steps) count += runs / cycle.size() + (i < runs % cycle.size() ? 1 : 0);
  return count;
}

DurationModel milliseconds_from(Duration min, Duration max) {
  return {.low = min * kMillisecond, .high = max * kMillisecond};
}

}  // namespace

// Deep bugs need three or four events. These choices found them soonest in servers with planted bugs:
//  - A run is checked after each round, since a later fault may hide the damage of an earlier one.
//  - Clusters are small and rounds are dense, since the cost of a run grows with its nodes and its length.
//  - A join is brief, and random faults seldom hit it. So some runs aim all their faults at joins.
//  - The search does not mutate earlier runs based on feedback from their logs. Most bugs need a kind of
//    fault that no run has had yet, and mutations would only delay that fault.
//
// Clusters have at least three nodes, since many servers refuse to form a smaller one. Short steps allow more
// bursts per second, and long ones let timeouts expire. A short burst, or one with few kinds of step, finds
// bugs that a later restart would hide. A dense burst finds bugs that need many steps. A search of a slow
// server makes only about a dozen runs, so the early weights put every cheap shape among those.
const SearchScale& scale_of_servers() {
  constexpr Duration kRecoveryPeriod = 90 * kSecond;
  static const std::vector<Duration> tempos = {2 * kSecond, 6 * kSecond, 12 * kSecond, 24 * kSecond};
  static const std::vector<Duration> dense_tempos = {kSecond, 3 * kSecond, 7 * kSecond, 14 * kSecond};
  static const SearchScale scale = {.shapes = {{.name = "joins",
                                                .weight = 5,
                                                .early_weight = 15,
                                                .steps = Steps::chains,
                                                .load = Load::steady,
                                                .full_ending = {8},
                                                .nodes = {6},
                                                .late = 3,
                                                .rounds = {3},
                                                .chains = {2},
                                                .steps_of_chain = {2, 3},
                                                .ending = {4},
                                                .short_round = {1}},
                                               {.name = "pairs",
                                                .weight = 28,
                                                .early_weight = 15,
                                                .steps = Steps::pairs,
                                                .load = Load::steady,
                                                .full_ending = {16},
                                                .nodes = {3}},
                                               {.name = "few kinds",
                                                .weight = 28,
                                                .early_weight = 13,
                                                .steps = Steps::bursts,
                                                .load = Load::steady,
                                                .full_ending = {16},
                                                .nodes = {3, 5},
                                                .small = {2},
                                                .large = {8},
                                                .steps_of_burst = {6, 20},
                                                .variety = {1, 3},
                                                .turns = {2, 6},
                                                .tempos = tempos},
                                               {.name = "dense bursts",
                                                .weight = 30,
                                                .early_weight = 13,
                                                .steps = Steps::bursts,
                                                .load = Load::steady,
                                                .full_ending = {16},
                                                .nodes = {3, 5},
                                                .small = {3},
                                                .steps_of_burst = {12, 30},
                                                .variety = {4, 8},
                                                .turns = {2, 6},
                                                .tempos = dense_tempos},
                                               {.name = "broad",
                                                .weight = 6,
                                                .early_weight = 7,
                                                .steps = Steps::chains,
                                                .load = Load::steady,
                                                .full_ending = {3},
                                                .nodes = {3, 5},
                                                .large = {4},
                                                .rounds = {2, 3},
                                                .chains = {2, 4},
                                                .steps_of_chain = {2, 3},
                                                .short_round = {2}},
                                               {.name = "short bursts",
                                                .weight = 22,
                                                .early_weight = 8,
                                                .steps = Steps::bursts,
                                                .load = Load::steady,
                                                .full_ending = {16},
                                                .nodes = {3, 5},
                                                .small = {2},
                                                .large = {8},
                                                .steps_of_burst = {2, 6},
                                                .variety = {1, 4},
                                                .turns = {2, 6},
                                                .tempos = tempos},
                                               {.name = "bursts with joins",
                                                .weight = 7,
                                                .early_weight = 4,
                                                .steps = Steps::bursts,
                                                .load = Load::steady,
                                                .full_ending = {16},
                                                .nodes = {4, 6},
                                                .small = {2},
                                                .large = {8},
                                                .late = 2,
                                                .steps_of_burst = {2, 12},
                                                .variety = {1, 6},
                                                .turns = {2, 6},
                                                .tempos = tempos},
                                               {.name = "rare writes",
                                                .weight = 2,
                                                .early_weight = 4,
                                                .steps = Steps::rare_writes,
                                                .load = Load::steady,
                                                .nodes = {3},
                                                .seconds = {210},
                                                .writes = {3}},
                                               {.name = "backlog",
                                                .weight = 1,
                                                .steps = Steps::long_fault,
                                                .load = Load::many,
                                                .nodes = {3},
                                                .seconds = {60},
                                                .writes = {2'000, 4'000}},
                                               {.name = "long outage",
                                                .weight = 1,
                                                .steps = Steps::long_fault,
                                                .load = Load::few,
                                                .nodes = {3},
                                                .seconds = {1'080, 1'320},
                                                .writes = {10}}},
                                    .early_runs = 81,
                                    .laps = {{40 * kSecond, kRecoveryPeriod, 40, 5},
                                             {40 * kSecond, kRecoveryPeriod, 80, 7},
                                             {120 * kSecond, kRecoveryPeriod, 80, 7},
                                             {40 * kSecond, kRecoveryPeriod, 120, 9},
                                             {300 * kSecond, kRecoveryPeriod, 120, 5}},
                                    .turn = 10 * kSecond,
                                    .recheck = 500 * kMillisecond,
                                    .pause_before = kSecond,
                                    .pause_after = kSecond,
                                    .short_part = 5,
                                    .start_part = 4};
  return scale;
}

// A program that speaks Maelstrom's protocol is idle without client requests, so its runs are cheap enough
// for many nodes or many writes.
const SearchScale& scale_of_maelstrom() {
  static const SearchScale scale = {
      .shapes =
          {{.name = "plain",
            .weight = 37,
            .steps = Steps::chains,
            .load = Load::few,
            .nodes = {2, 5},
            .large = {4}},
           {.name = "many writes",
            .weight = 14,
            .steps = Steps::chains,
            .load = Load::many,
            .nodes = {2, 5},
            .large = {4},
            .short_round = {1}},
           {.name = "writes at once",
            .weight = 7,
            .steps = Steps::chains,
            .load = Load::concurrent,
            .nodes = {2},
            .short_round = {1}},
           {.name = "only load", .weight = 5, .steps = Steps::none, .load = Load::few, .nodes = {7, 9}},
           {.name = "many nodes",
            .weight = 4,
            .steps = Steps::chains,
            .load = Load::few,
            .nodes = {25},
            .short_round = {1}},
           {.name = "heavy load", .weight = 2, .steps = Steps::none, .load = Load::many, .nodes = {7, 9}},
           {.name = "backlog",
            .weight = 1,
            .steps = Steps::long_fault,
            .load = Load::many,
            .nodes = {3},
            .seconds = {6},
            .writes = {2'000, 4'000}},
           {.name = "long outage",
            .weight = 1,
            .steps = Steps::long_fault,
            .load = Load::few,
            .nodes = {3},
            .seconds = {1'080, 1'320},
            .writes = {10}}},
      .laps = {{24 * kSecond, 60 * kSecond, 250, 9, 25'000},
               {60 * kSecond, 120 * kSecond, 500, 9, 40'000},
               {120 * kSecond, 180 * kSecond, 1'000, 9, 60'000},
               {120 * kSecond, 300 * kSecond, 1'000, 9, 100'000},
               {120 * kSecond, 300 * kSecond, 1'000, 9, 200'000}},
      .turn = kSecond,
      .short_part = 12,
      .start_part = 12,
      .quick_kills = {2},
      .topologies = {"", "", "", "line", "tree2", "tree4", "total"}};
  return scale;
}

const SharedOdds& odds() {
  using scenario::Effect;
  static const SharedOdds all = {
      .latencies = {milliseconds_from(1, 5), milliseconds_from(1, 5), milliseconds_from(1, 1),
                    milliseconds_from(20, 20), milliseconds_from(1, 100), milliseconds_from(100, 100)},
      .effects = {{Effect::requests, 4},
                  {Effect::stops, 8},
                  {Effect::separates, 6},
                  {Effect::pauses, 4},
                  {Effect::drops, 4},
                  {Effect::delays, 2},
                  {Effect::stalls, 2},
                  {Effect::hinders_disks, 3},
                  {Effect::resets, 2},
                  {Effect::slices, 1}}};
  return all;
}

ShapeTurn turn_of(const SearchScale& scale, std::uint64_t number_of_run) {
  constexpr std::uint64_t kRunsOfLap = 12;
  const std::uint64_t early = std::min(number_of_run, scale.early_runs);
  const std::uint64_t later = number_of_run - early;
  const std::vector<const RunShape*> first = cycle_of(scale, &RunShape::early_weight);
  const std::vector<const RunShape*> usual = cycle_of(scale, &RunShape::weight);
  const RunShape* const shape =
      early < scale.early_runs ? first[early % first.size()] : usual[later % usual.size()];
  const std::uint64_t count = count_in(first, early, shape->steps) + count_in(usual, later, shape->steps);
  const std::uint64_t lap = (shape->steps == Steps::none ? number_of_run : count) / kRunsOfLap;
  return {shape, count, &scale.laps[lap % scale.laps.size()]};
}

}  // namespace hearsay::testgen
