#include "search/longer_fault.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.hpp"
#include "search/test_text.hpp"

namespace hearsay::search {
namespace {

/// Whether the nodes send less than one message a second. For servers that rate is per node, and for other
/// programs it is the total of all nodes.
bool sends_rarely(const TestResult& result) {
  const NodeId senders = result.scenario.programs.server ? result.outcome.nodes : 1;
  return result.outcome.messages.sent <
         senders * static_cast<std::uint64_t>(result.outcome.duration / kSecond);
}

/// Whether the faults hit nothing although a longer one might: the nodes do send messages, or are servers
/// that may send later. Tests with `is_expensive_test` are excluded, since they are long already and their
/// faults may repeat.
bool misses(const Test& test, const TestResult& result) {
  const std::vector<metrics::FaultHits>& faults = result.outcome.faults;
  return !test.is_expensive_test && !test.test.steps.empty() && result.is_evaluated() &&
         (result.outcome.messages.sent > 0 || (result.scenario.programs.server && test.test.nodes > 1)) &&
         std::ranges::none_of(faults, [](const metrics::FaultHits& fault) { return fault.hit > 0; });
}

/// Whether the fault went unnoticed only because it is shorter than the server's failure detection time. A
/// quick restart during writes does not count, since it is meant to go unnoticed.
bool is_too_short(const Test& test, const TestResult& result) {
  constexpr Duration kQuick = 10 * kSecond;
  return !test.is_expensive_test && test.test.steps.size() == 1 && test.test.steps[0].length() &&
         result.is_evaluated() && (result.outcome.versions.empty() || test.test.steps[0].length() > kQuick) &&
         goes_unnoticed(test, result);
}

/// Returns the longest fault that the work budget allows. A server that pings every few minutes needs a fault
/// that spans several pings. Its idle time is cheap to simulate, unless it is polled.
Duration affordable_wait(const Tester& tester) {
  constexpr std::uint64_t kWorkOfWait = 30'000;
  if (!tester.program.server()) return 0;
  return std::min(10 * kMinute, static_cast<Duration>(kWorkOfWait / (tester.work_per_second + 1)) * kSecond);
}

}  // namespace

/// A test with `idle_text` has a fault on one protocol, such as UDP. If a program sends often but has not
/// used that protocol, it probably never will. The test is then repeated only if a long wait is cheap.
/// Two-node tests are never repeated.
bool needs_longer_fault(const Confirmation& run, const Tester& tester) {
  if (run.test.is_pair) return false;
  const bool is_worth_a_run =
      run.test.idle_text.empty() || sends_rarely(run.result) || affordable_wait(tester) >= 3 * kMinute;
  return (misses(run.test, run.result) && is_worth_a_run) || is_too_short(run.test, run.result);
}

std::optional<Confirmation> run_with_longer_fault(const Confirmation& first, Tester& tester) {
  Test test = first.test;
  const TestResult& missed = first.result;
  runner::ProgressLine line(tester.listener);
  line.say(test.name + ": repeating with a longer fault");
  Duration length = (missed.outcome.duration / kSecond + 1) * kSecond;
  if (sends_rarely(missed) || !test.idle_text.empty()) length = std::max(length, affordable_wait(tester));
  if (is_too_short(test, missed)) {
    constexpr Duration kLongTimeout = 3 * kMinute;
    length = std::max(length, kLongTimeout);
    const Duration more = std::max<Duration>(length - test.test.steps[0].length().value_or(0), 0);
    if (test.test.versions > 0)
      test.test.interval += more / static_cast<Duration>(test.test.versions) / kMillisecond * kMillisecond;
    test.remark +=
        fmt::format(". The fault lasted {}, since no node noticed one of {}", format_duration(length),
                    format_duration(test.test.steps[0].length().value_or(0)));
  }
  test.test.budget =
      4 * std::max(first.before_wait.scenario.clients.budget.value_or(0), missed.run_result().work);
  test.test.recovery_period = std::max(test.recovery_period(), tester.confirmer.recovery_period());
  for (testgen::TestStep& step : test.test.steps)
    step.set_length(std::max(step.length().value_or(0), length));
  return tester.confirmer.test(test);
}

}  // namespace hearsay::search
