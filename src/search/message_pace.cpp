#include "search/message_pace.hpp"

#include <algorithm>

namespace hearsay::search {

MessagePace::MessagePace(const scenario::Scenario& scenario, const metrics::Outcome& fault_free) {
  if (!scenario::makes_messages(scenario) || fault_free.versions.empty()) return;
  const auto made = static_cast<std::uint64_t>(fault_free.versions.back().version);
  period_ = scenario::time_between_messages(made, fault_free.versions.back().published);
  if (made < scenario.publish.versions) max_ = made;  // It makes no more.
}

/// All nodes may make a message at once, so each gets one more.
void MessagePace::fit(testgen::TestCase& test) const {
  if (period_ == 0 || test.versions == 0) return;
  const Duration span = test.writes_end();
  test.versions = std::min(static_cast<std::uint64_t>(span / period_) + test.nodes, max_);
  test.interval =
      std::max(span / static_cast<Duration>(test.versions) / kMillisecond, Duration{1}) * kMillisecond;
}

}  // namespace hearsay::search
