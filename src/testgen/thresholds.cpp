#include "testgen/thresholds.hpp"

#include <optional>
#include <utility>

#include "testgen/renumber.hpp"

namespace hearsay::testgen {
namespace {

using Category = Threshold::Category;

/// Returns a round multiple of `unit` near the middle of `low` and `high`. Empty if they differ by at most a
/// fifth of `high`.
std::optional<std::int64_t> round_between(std::int64_t low, std::int64_t high, std::int64_t unit) {
  if (5 * (high - low) <= high) return {};
  while (20 * unit <= high - low) unit *= 10;
  const std::int64_t middle = (low + high + unit) / 2 / unit * unit;
  return low < middle && middle < high ? std::optional(middle) : std::nullopt;
}

/// Returns the ascending values that a bisection between `passes` and `fails` would try if each of them
/// passed.
std::vector<std::int64_t> bisections(std::int64_t passes, std::int64_t fails, std::int64_t unit) {
  std::vector<std::int64_t> all;
  while (const auto middle = round_between(all.empty() ? passes : all.back(), fails, unit))
    all.push_back(*middle);
  return all;
}

}  // namespace

/// Tries those of the ascending `values` that are below `bounds.fails`, and tightens `bounds` with the
/// results.
void Thresholds::narrow(Threshold& bounds, std::vector<std::int64_t> values, const Change& change) {
  std::erase_if(values, [&](std::int64_t value) { return value >= bounds.fails; });
  std::vector<TestCase> milder;
  for (const std::int64_t value : values) change(milder.emplace_back(test_), value);
  const std::vector<Oracle::Result> results = candidates_.take_first(milder);
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (results[i] == Oracle::Result::fails) bounds.fails = values[i];
    if (results[i] != Oracle::Result::passes) continue;
    bounds.passes = values[i];
    bounds.passing = std::move(milder[i]);
  }
}

/// Finds and records the threshold of one quantity, between its largest passing and its smallest failing
/// value. It tries `values`, and then bisects. All values are multiples of `unit`.
void Thresholds::find(Threshold bounds, const std::vector<std::int64_t>& values, std::int64_t unit,
                      const Change& change) {
  if (candidates_.oracle().is_spent()) return;
  narrow(bounds, values, change);
  for (std::int64_t before = -1; bounds.passes && std::exchange(before, bounds.fails) != bounds.fails;)
    narrow(bounds, bisections(*bounds.passes, bounds.fails, unit), change);
  bounds.is_least = bounds.fails <= values.front();
  found_.push_back(std::move(bounds));
}

void Thresholds::try_defaults() {
  std::vector<Threshold> each;
  std::vector<Candidates::Change> changes;
  for (const Knob& knob : test_.knobs())
    if (test_.choice_of(knob) != nullptr) {
      each.push_back({.of = Category::knob, .passes = 0, .knob = knob});
      changes.emplace_back([knob](TestCase& test) { test.pin(knob, knob.choices.front()); });
    }
  if (const Duration slowest = test_.latency.value_or(DurationModel()).high; slowest > kFastLinks.high) {
    each.push_back({.of = Category::latency, .fails = slowest, .passes = kFastLinks.high});
    changes.emplace_back([](TestCase& test) { test.latency = kFastLinks; });
  }
  candidates_.take_each(changes, [&](std::size_t i, const TestCase& passing) {
    found_.emplace_back(each[i]).passing = passing;
  });
}

/// Finds the smallest failing cluster size. Servers start at three nodes, since many refuse to form a cluster
/// of two.
void Thresholds::find_nodes() {
  std::vector<std::int64_t> values = {2, 3, 4, 5, 6, 7, 8, 9, 12, 16};
  if (limits_.is_expensive) values.erase(values.begin());
  if (!limits_.keeps_nodes && !limits_.needs_all_nodes)
    find({Category::nodes, test_.nodes}, values, 1, [this](TestCase& test, std::int64_t nodes) {
      keep_nodes(test, static_cast<NodeId>(nodes), limits_.program);
    });
}

void Thresholds::shorten_steps() {
  std::vector<Duration> values = {10 * kMillisecond, 300 * kMillisecond, 2 * kSecond, 8 * kSecond,
                                  30 * kSecond};
  const Duration unit = limits_.is_expensive ? kSecond : kMillisecond;
  std::erase_if(values, [unit](Duration value) { return value < unit; });
  for (std::size_t i = 0; i < test_.steps.size(); ++i)
    if (const std::optional<Duration> length = test_.steps[i].length())
      find({.of = Category::length, .fails = *length, .step = test_.steps[i].name}, values, unit,
           [i](TestCase& test, Duration less) { test.steps[i].set_length(less); });
}

/// Finds the smallest failing number of writes, spread over the same time as before. A run with few writes
/// often passes by chance, so a pass below `kFew` is not recorded as a threshold.
void Thresholds::write_less() {
  constexpr std::int64_t kFew = 50;
  if (std::cmp_less_equal(test_.versions, kFew)) return;
  find(
      {Category::writes, static_cast<std::int64_t>(test_.versions)}, {20, kFew, 150, 400}, 1,
      [end = test_.writes_end()](TestCase& test, std::int64_t less) { test = with_writes(test, less, end); });
  std::erase_if(found_,
                [&](const Threshold& each) { return each.of == Category::writes && each.passes < kFew; });
}

/// Finds how long the recovery period must be for the failure to occur, since some programs lose writes only
/// after a long idle time. It searches only if the usual short period passes, because a slow program would
/// fail any short period. The test case keeps its original period.
void Thresholds::find_recovery_period() {
  constexpr Duration kUsual = 10 * kSecond;
  const TestCase before = test_;
  TestCase usual = test_;
  usual.recovery_period = kUsual;
  if (const Duration recovery_period = test_.recovery_period.value_or(0);
      recovery_period > kUsual && candidates_.take(usual) == Oracle::Result::passes)
    find({.of = Category::recovery_period, .fails = recovery_period, .passes = kUsual, .passing = usual},
         {recovery_period}, kSecond, [](TestCase& test, Duration less) { test.recovery_period = less; });
  candidates_.restore(before);
}

/// For a counter workload, tries giving each write a different increment, so that a wrong sum shows which
/// additions are missing. For other workloads the key `clients.deltas` is invalid, so the test case does not
/// run.
void Thresholds::make_deltas_distinct() {
  const TestCase distinct = TestCase(test_).set_text("clients", "deltas", "distinct");
  if (test_.versions <= 50 && candidates_.take(distinct) == Oracle::Result::passes)
    found_.push_back({.of = Category::deltas, .passes = 0, .passing = distinct});
}

void Thresholds::find_again() {
  std::erase_if(found_, [&](const Threshold& each) {
    if (each.of == Category::nodes) return each.fails != test_.nodes;
    return each.of != Category::writes || std::cmp_not_equal(each.fails, test_.versions);
  });
  try_defaults();
  shorten_steps();
}

}  // namespace hearsay::testgen
