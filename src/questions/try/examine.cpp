// Lets the shrinker examine what `hearsay try` has found, and puts its thresholds into words.

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/units.hpp"
#include "programs/checks/flaws.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/tester.hpp"
#include "scenario/fault_writer.hpp"

namespace hearsay::questions {
namespace {

using search::Threshold;

std::string length_in_words(const Threshold& threshold, const search::TestCase& test, std::string_view verb) {
  const std::string noun = noun_of(*std::ranges::find(test.steps, threshold.step, &search::Step::name));
  const std::string what = noun + (noun.starts_with("a ") ? " of" : " for");
  const std::string fails = format_duration(threshold.fails);
  if (threshold.passes)
    return fmt::format("survives {} {}, {} from {} on", what, format_duration(*threshold.passes), verb,
                       fails);
  return fmt::format("{} with {} {}{}", verb, what, fails,
                     threshold.is_least ? "" : "; less may be enough: no shorter one was seen to pass");
}

/// Says "survives" only of a run that passed. Empty if there is nothing to say.
std::string in_words(const Threshold& threshold, const search::TestCase& test, std::string_view verb,
                     bool has_faults) {
  if (threshold.of == Threshold::Of::length) return length_in_words(threshold, test, verb);
  if (!threshold.passes) return "";
  switch (threshold.of) {
    case Threshold::Of::latency:
      return fmt::format("survives a latency of {}, {} with {}",
                         scenario::describe(scenario::node_of(search::kFastLinks)), verb,
                         scenario::describe(scenario::node_of(test.latency.value())));
    case Threshold::Of::quiet:
      return fmt::format("survives a quiet time of {}, {} from {} on", format_duration(*threshold.passes),
                         verb, format_duration(threshold.fails));
    case Threshold::Of::knob:
      return fmt::format("survives {0} = {1}, {2} with {0} = {3}", threshold.knob.name,
                         scenario::describe(threshold.knob.choices.front()), verb,
                         scenario::describe(*test.choice_of(threshold.knob)));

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

std::vector<std::string> thresholds_in_words(const Smallest& found, const search::TestCase& test,
                                             std::string_view verb) {
  std::vector<std::string> lines;
  if (found.steps.empty()) lines.push_back(fmt::format("{} without any fault", verb));
  for (const Threshold& threshold : found.thresholds)
    if (std::string line = in_words(threshold, test, verb, !found.steps.empty());
        !line.empty() && std::ranges::count(lines, line) == 0)
      lines.push_back(std::move(line));
  return lines;
}

/// `beyond` is what the failing steps do that Maelstrom would not. `also` is another row that fails.
std::string against_maelstrom(const std::string& beyond, const std::string& also) {
  if (beyond.empty()) return "that is no more than Maelstrom can do";
  return "that is more than Maelstrom would do: " + beyond +
         (also.empty() ? "" : fmt::format("; but Maelstrom can do \"{}\"", also));
}

}  // namespace

/// The budget of a run keeps nodes that never rest from taking all the work.
void examine(runner::Runner& runner, const Subject& subject, Counterexample& failure,
             record::Example& example, TryListener& listener, std::uint64_t work) {
  Row row = failure.row;
  row.test.quiet = row.quiet();
  if (failure.waited && !subject.server()) row.test.is_timed = false;  // else only the timed run may fail
  row.test.budget = 2 * failure.work + kWorkToWaitAgain;
  if (failure.can_shrink)
    failure.smallest =
        shrink(runner, scenario_of(row, subject), listener,
               {.most = work,
                .keeps_nodes = subject.nodes.has_value(),
                .signature = failure.bug.name,
                .patience = work == 0 ? row.quiet() : failure.waited.value_or(row.quiet()),
                .to_show = failure.to_show,
                .failed = failure.outcome.get(),
                .wrap = [&listener](const runner::Run& world) { return listener.playing(world); }});
  if (runner.interrupted()) return;
  if (failure.smallest) {
    std::vector<std::string> lines = thresholds_in_words(*failure.smallest, row.test, "fails");
    if (failure.smallest->steps.empty() && !subject.nodes && row.test.nodes < kUsualNodes)
      lines.push_back(fmt::format(
          "this run has {0} nodes, and calm passed with {1}; if the program needs {1}, add --nodes {1}",
          row.test.nodes, kUsualNodes));
    example.thresholds.insert(example.thresholds.begin(), lines.begin(), lines.end());
    if (subject.profile().beyond != nullptr && subject.from.empty())
      example.thresholds.push_back(
          against_maelstrom(subject.profile().beyond(failure.smallest->steps), failure.also));
    example.story = failure.smallest->story;
    example.scenario = failure.smallest->toml;
  }
  failure.is_examined = true;
  failure.outcome.reset();
  listener.examined(failure, example);
}

/// This only explains a warning, so it gets less work, and none if that would not pay for two runs.
void examine_loss(Tester& tester, Loss& loss) {
  constexpr std::uint64_t kToExplain = kToExamine / 8;
  const Row row = loss.row;
  loss.row.test.budget.reset();
  if (2 * loss.work > kToExplain) return;
  Subject promising = tester.subject;
  promising.expectations = expectations_of(tester.subject, true, false);
  if (const auto found = shrink(tester.runner, scenario_of(row, promising), tester.listener,
                                {.most = kToExplain,
                                 .keeps_nodes = tester.subject.nodes.has_value(),
                                 .only_thresholds = true,
                                 .to_show = kNever}))
    loss.thresholds = thresholds_in_words(*found, loss.row.test, "loses versions");
}

}  // namespace hearsay::questions
