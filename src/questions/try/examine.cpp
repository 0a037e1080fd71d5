// Lets the shrinker examine what `hearsay try` has found, and puts its thresholds into words.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/tester.hpp"

namespace hearsay::questions {
namespace {

constexpr Duration kToExamine = 14 * kSecond;

/// The faults of the test that the failure needs, as short as they may be.
std::vector<PlannedFault> mildest_faults(const TestCase& test, const Smallest& found) {
  std::vector<PlannedFault> faults = test.faults;
  std::erase_if(faults,
                [&](const PlannedFault& fault) { return std::ranges::count(found.faults, fault.name) == 0; });
  for (PlannedFault& fault : faults)
    if (const auto own = std::ranges::find(found.thresholds, fault.name, &Threshold::fault);
        own != found.thresholds.end())
      fault.length = own->fails;
  return faults;
}

std::string length_in_words(const Threshold& threshold, const TestCase& test, std::string_view verb) {
  const std::string& noun = std::ranges::find(test.faults, threshold.fault, &PlannedFault::name)->noun;
  const std::string what = noun + (noun.starts_with("a ") ? " of" : " for");
  const std::string fails = format_duration(threshold.fails);
  if (threshold.passes)
    return fmt::format("survives {} {}, {} from {} on", what, format_duration(*threshold.passes), verb,
                       fails);
  return fmt::format("{} with {} {}{}", verb, what, fails,
                     threshold.is_least ? "" : "; less may be enough: no shorter one was seen to pass");
}

/// Says "survives" only of a run that passed. Empty if there is nothing to say.
std::string in_words(const Threshold& threshold, const TestCase& test, std::string_view verb,
                     bool has_faults) {
  if (threshold.of == Threshold::Of::length) return length_in_words(threshold, test, verb);
  if (!threshold.passes) return "";
  switch (threshold.of) {
    case Threshold::Of::latency:
      return fmt::format("survives a latency of {}, {} with {}", kFastLinks, verb, test.latency);
    case Threshold::Of::quiet:
      return fmt::format("survives a quiet time of {}, {} from {} on", format_duration(*threshold.passes),
                         verb, format_duration(threshold.fails));
    case Threshold::Of::deltas:
      return fmt::format("survives deltas that all differ, {} with 0 to 4", verb);
    case Threshold::Of::nodes:
      return fmt::format(
          "survives {0} nodes, {1} from {2} nodes on{3}", *threshold.passes, verb, threshold.fails,
          has_faults ? "" : fmt::format("; if it is meant for {0}, add --nodes {0}", *threshold.passes));
    default:
      return fmt::format("survives {} writes, {} from {} writes on", *threshold.passes, verb,
                         threshold.fails);
  }
}

std::vector<std::string> thresholds_in_words(const Smallest& found, const TestCase& test,
                                             std::string_view verb) {
  std::vector<std::string> lines;
  if (found.faults.empty()) lines.push_back(fmt::format("{} without any fault", verb));
  for (const Threshold& threshold : found.thresholds)
    if (std::string line = in_words(threshold, test, verb, !found.faults.empty());
        !line.empty() && std::ranges::count(lines, line) == 0)
      lines.push_back(std::move(line));
  return lines;
}

void examine_within(Duration most, runner::Runner& runner, const Subject& subject, Counterexample& failure,
                    runner::Listener& listener) {
  TestCase test = failure.test;
  test.clients.quiet = test.clients.quiet.value_or(kUsualQuiet);
  test.clients.timed = test.clients.timed && !failure.waited;  // else only the timed run may fail
  test.clients.budget = 2 * failure.work + kWorkToWaitAgain;
  failure.smallest =
      shrink(runner, scenario_of(test, subject), listener,
             {.most = most, .keeps_nodes = subject.nodes.has_value(), .allows_other_losses = true});
  if (!failure.smallest) return;
  failure.thresholds = thresholds_in_words(*failure.smallest, test, "fails");
  if (failure.smallest->faults.empty() && !subject.nodes && test.nodes < kUsualNodes)
    failure.thresholds.push_back(fmt::format(
        "this run has {0} nodes, and calm passed with {1}; if the program needs {1}, add --nodes {1}",
        test.nodes, kUsualNodes));
  if (subject.profile->beyond != nullptr && subject.from.empty())
    failure.beyond = subject.profile->beyond(mildest_faults(test, *failure.smallest));
}

}  // namespace

void examine_failure(const Tester& tester, Counterexample& failure) {
  examine_within(kToExamine, tester.runner, tester.subject, failure, tester.listener);
}

void examine_briefly(runner::Runner& runner, const Subject& subject, Counterexample& failure,
                     runner::Listener& listener) {
  examine_within(kSecond, runner, subject, failure, listener);
}

void examine_loss(Tester& tester, Counterexample& loss) {
  const ShrinkPlan plan = {.most = kToExamine,
                           .keeps_nodes = tester.subject.nodes.has_value(),
                           .allows_other_losses = true,
                           .outcome = std::exchange(tester.loss, {}),
                           .only_thresholds = true};
  Subject promising = tester.subject;
  promising.expectations = expectations_of(tester.subject, true, false);
  if (const auto found = shrink(tester.runner, scenario_of(loss.test, promising), tester.listener, plan))
    loss.thresholds = thresholds_in_words(*found, loss.test, "loses versions");
  loss.test.clients.budget.reset();
}

}  // namespace hearsay::questions
