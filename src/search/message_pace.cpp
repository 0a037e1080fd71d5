#include "search/message_pace.hpp"

#include <algorithm>
#include <utility>

#include "checks/writes_under_faults.hpp"

namespace hearsay::search {

MessagePace::MessagePace(const scenario::Scenario& scenario, const metrics::Outcome& fault_free) {
  if (!scenario::generates_own_writes(scenario) || fault_free.versions.empty()) return;
  const auto made = static_cast<std::uint64_t>(fault_free.versions.back().version);
  period_ = scenario::time_between_messages(made, fault_free.versions.back().published);
  if (made < scenario.publish.versions) max_ = made;  // The program generates only this many writes.
  Tick before = 0;
  for (const metrics::VersionRecord& each : fault_free.versions)
    longest_pause_ = std::max(longest_pause_, each.published - std::exchange(before, each.published));
}

Duration MessagePace::shortest_fault(const testgen::TestCase& test) const {
  if (test.versions == 0) return 100 * kMillisecond;
  return period_ == 0 ? test.interval : (longest_pause_ * 3 / 2 / kSecond + 1) * kSecond;
}

testgen::TestCase& MessagePace::lengthen_faults(testgen::TestCase& test) const {
  if (period_ == 0 || test.versions == 0) return test;
  const Duration needed = shortest_fault(test);
  Duration span = test.writes_end();
  for (testgen::TestStep& step : test.steps)
    if (checks::must_meet_a_write(step) && step.window.every == 0 && step.length().value_or(needed) < needed)
      span = std::max(span, step.set_length(needed).end(test.nodes));
  test.interval = span / static_cast<Duration>(test.versions);
  return test;
}

/// The count includes one extra write per node, since all nodes may generate a write at the same time.
void MessagePace::fit(testgen::TestCase& test) const {
  if (period_ == 0 || test.versions == 0) return;
  const Duration span = test.writes_end();
  test.versions = std::min(static_cast<std::uint64_t>(span / period_) + test.nodes, max_);
  test.interval =
      std::max(span / static_cast<Duration>(test.versions) / kMillisecond, Duration{1}) * kMillisecond;
}

}  // namespace hearsay::search
