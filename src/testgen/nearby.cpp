#include "testgen/nearby.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "base/units.hpp"

namespace hearsay::testgen {
namespace {

constexpr Duration kMaxShift = kSecond;

/// Returns the instants that the step `own` must not be moved across: the starts and ends of the other steps,
/// and the last write's deadline. If there are few writes, their times count too, since a step may be aimed
/// at one.
std::vector<Tick> instants_beside(const TestStep& own, const TestCase& test) {
  constexpr std::uint64_t kFewWrites = 10;
  std::vector<Tick> all;
  for (const TestStep& step : test.steps)
    if (&step != &own) all.insert(all.end(), {step.at(), step.at() + step.length().value_or(0)});
  for (std::uint64_t version = 1; version <= test.versions && test.versions <= kFewWrites; ++version)
    all.push_back(static_cast<Tick>(version) * test.interval);
  if (test.deadline) all.push_back(test.writes_end() + *test.deadline);
  return all;
}

Duration distance_to_nearest(Tick time, const std::vector<Tick>& instants) {
  Duration min = kNever;
  for (const Tick instant : instants) min = std::min(min, std::abs(instant - time));
  return min;
}

void put_range(scenario::Table& table, const std::string& key, Duration min, Duration more) {
  if (const Duration whole = more / kMillisecond * kMillisecond; whole > 0)
    table.set_text(key, format_duration(min) + ".." + format_duration(min + whole));
}

}  // namespace

scenario::Array steps_with_nearby_times(const TestCase& test) {
  scenario::Array all;
  for (const TestStep& step : test.steps) {
    scenario::Table table = step.table(test.warmup);
    const bool has_own_time = table.find("at") != nullptr || step.length();
    if (has_own_time && !step.when && step.effect != scenario::Effect::settles) {
      const std::vector<Tick> others = instants_beside(step, test);
      const Duration space_at_end = distance_to_nearest(step.at() + step.length().value_or(0), others);
      put_range(table, "at", step.at(),
                std::min({kMaxShift, distance_to_nearest(step.at(), others) / 2, space_at_end / 2}));
      if (step.window.length != kNever && step.window.every == 0)
        put_range(table, "for", step.window.length, std::min(step.window.length / 2, space_at_end / 4));
    }
    all.push_back({{}, std::move(table)});
  }
  return all;
}

}  // namespace hearsay::testgen
