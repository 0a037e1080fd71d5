#include "search/standard.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <ranges>

#include "base/errors.hpp"
#include "base/median.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/membership_views.hpp"
#include "search/confirm.hpp"
#include "search/list.hpp"
#include "search/message_pace.hpp"
#include "search/timer_period.hpp"

namespace hearsay::search {
namespace {

constexpr std::int64_t kFirstRunsOfSuite = 6;

Duration scaled_interval(const testgen::TestCase& test, double factor) {
  return std::max<Duration>(std::llround(factor * static_cast<double>(test.interval) / kMillisecond), 1) *
         kMillisecond;
}

void scale_times(testgen::TestCase& test, double factor) {
  const auto scaled = [factor](Duration time) {
    const Duration unit = (factor < 0.5 ? 10 : 100) * kMillisecond;
    return static_cast<Duration>(std::ceil(factor * static_cast<double>(time) / static_cast<double>(unit))) *
           unit;
  };
  for (testgen::TestStep& step : test.steps) {
    step.set_at(scaled(step.at())).window.every = scaled(step.window.every);
    if (const std::optional<Duration> length = step.length()) step.set_length(scaled(*length));
    if (step.effect == scenario::Effect::delays) {
      const Duration delay = scaled(step.get<DurationModel>("delay").high);
      step.set("delay", DurationModel{.low = delay, .high = delay});
    }
  }
  if (test.length) test.length = scaled(*test.length);
  test.interval = scaled_interval(test, factor);
}

void spread_writes(testgen::TestCase& test) {
  const Duration end = test.length.value_or(std::max(test.writes_end(), test.steps_end()));
  if (test.versions > 0)
    test.interval = std::max(end / static_cast<Duration>(test.versions) / kMillisecond * kMillisecond,
                             std::min(end, kMillisecond));
}

/// Turns the start and the length of each fault into a range, from which each run picks at random. With
/// constant times, a fault would always meet the program's timers in the same phase. A network fault may
/// begin earlier and a node fault later, so a partition that surrounds a restart still does. No fault becomes
/// shorter than `min`.
void draw_phases(Test& entry, Duration min) {
  constexpr Duration kUnit = 10 * kMillisecond;
  testgen::TestCase& test = entry.test;
  const Duration fixed_end = test.steps_end();
  Duration usual_end = 0;
  for (std::size_t i = entry.meets_a_write ? 1 : 0; i < test.steps.size(); ++i) {
    testgen::TestStep& step = test.steps[i];
    step.later_by = std::min(kSecond, step.at());
    if (step.declaration->on_nodes == nullptr) step.set_at(step.at() - step.later_by);
    if (const Duration length = step.length().value_or(0); length > min) {
      const Duration longest = entry.precedes_detection || step.window.every > 0 ? length : 5 * length / 4;
      const Duration shortest = i < entry.long_steps ? 3 * length / 4 : length / 8;
      step.set_length(std::max(min, shortest / kUnit * kUnit));
      step.longer_by = (longest - step.length().value()) / kUnit * kUnit;
    }
    usual_end = std::max(usual_end, step.end(test.nodes) + step.longer_by / 2);
  }
  if (!test.length || entry.meets_a_write || usual_end >= fixed_end || *test.length < fixed_end - kSecond)
    return;
  const Duration length = (*test.length - fixed_end + usual_end) / kSecond * kSecond + kSecond;
  test.interval = scaled_interval(test, static_cast<double>(length) / static_cast<double>(*test.length));
  test.length = length;
}

class SuiteFitter {
 public:
  /// `random_phases` randomizes the times of faults, which suits only tests that get many runs.
  SuiteFitter(runner::Runner& runner, const ProgramUnderTest& program, runner::Listener& listener,
              bool random_phases)
      : random_phases_(random_phases),
        runner_(runner),
        program_(program),
        plan_(listener, kParts),
        confirmer_(runner, program, listener, false) {}

  /// Fits the tests named in `only`, or all tests if it is empty, to the program.
  StandardSuite fit(std::uint64_t seed, const std::vector<std::string>& only, const TakeFitted& take) && {
    const std::vector<Test> all = standard_tests(program_, seed);
    for (const std::string& name : only) test_among(all, name);
    std::ranges::copy_if(all, std::back_inserter(chosen_), [&only](const Test& test) {
      return only.empty() ? entry_of(test.name).servers != UsedBy::on_request
                          : std::ranges::contains(only, test.name);
    });
    plan_.expect(kMeasuring, (program_.server() ? 2 : 1) + (program_.has_members() ? kRunsOfDetection : 0));
    plan_.expect(kTrying, static_cast<std::uint64_t>(std::ranges::count(chosen_, "", &Test::why_not)));

    // The first draft needs only one run.
    Test fault_free = test_among(fixed_tests(program_, seed), kFaultFree);
    fault_free.test.deadline = 4 * kUsualDeadline;
    const metrics::Outcome undisturbed =
        run_measuring("running without faults", scenario_of(fault_free, program_));
    if (undisturbed.interrupted) return {};
    deadline_ = deadline_for(undisturbed);
    pace_.emplace(scenario_of(fault_free, program_), undisturbed);
    draft(take);

    // The second one has the program's timers.
    if (program_.server() && !undisturbed.lag && !program_.file.run.age) measure_timers(fault_free);
    if (const auto death = std::ranges::find(all, kDeadMachine, &Test::name);
        death != all.end() && program_.has_members())
      measure_detection(with_suite_keys(*death));
    plan_.finish(kMeasuring);
    draft(take);

    for (auto [chosen, test] : std::views::zip(chosen_, suite_.tests)) {
      if (!test.test.why_not.empty()) continue;
      StandardTest tried = {.test = fitted(chosen), .is_tried = true};
      if (only.empty() && has_included(chosen.replaced_by))
        tried.test.why_not = quote(chosen.replaced_by) + " takes its place";
      else
        try_out(tried);
      if (runner_.interrupted()) break;
      tried.test = with_phases(std::move(tried.test));
      test = std::move(tried);
      if (take) take(suite_);
    }
    return std::move(suite_);
  }

 private:
  enum Part : std::uint8_t { kMeasuring, kTrying, kParts };
  static constexpr int kRunsOfDetection = 5;

  void draft(const TakeFitted& take) {
    suite_.tests.clear();
    for (const Test& each : chosen_) suite_.tests.push_back({with_phases(fitted(each))});
    if (take) take(suite_);
  }

  bool has_included(std::string_view name) const {
    return std::ranges::any_of(suite_.tests, [name](const StandardTest& each) {
      return each.test.name == name && each.is_included();
    });
  }

  Test with_suite_keys(Test entry) const {
    // `check` compares the traffic itself, and needs no expectation on it.
    entry.test.expectations.clear();
    entry.test.rest.table_at("clients").erase("watch");
    entry.test.deadline = deadline_;
    if (suite_.oldest) entry.test.set_text("run", "age", "0s.." + format_duration(*suite_.oldest));
    return entry;
  }

  /// Returns the test with times that fit what has been measured so far.
  Test fitted(const Test& chosen) const {
    Test entry = with_suite_keys(chosen);
    // A large scenario gets half the usual `run.first_runs`, the number of runs that `check` plans for it.
    // A few large scenarios would otherwise take a quarter of the time of each passing `check`.
    const auto sizes = chosen_ | std::views::transform(&Test::size) | std::ranges::to<std::vector>();
    const bool is_large = program_.server() && entry.size() > 2 * upper_median(sizes);
    if (program_.server()) fit_to_server(entry);
    pace_.value().lengthen_faults(entry.test);
    if (!program_.server()) spread_writes(entry.test);
    pace_.value().fit(entry.test);
    if (entry.meets_a_write) aim_at_write(entry.test);
    if (entry.strains_detector) entry.long_steps = 1;
    entry.test.set("run", "first_runs", kFirstRunsOfSuite / (is_large ? 2 : 1)).is_timed = true;
    if (entry.test.nodes == 1) entry.why_not = "it needs at least 2 nodes";
    return entry;
  }

  Test with_phases(Test entry) const {
    if (!random_phases_ || !program_.server() || !entry.why_not.empty()) return entry;
    draw_phases(entry, pace_.value().shortest_fault(entry.test));
    pace_.value().fit(entry.test);
    return entry;
  }

  metrics::Outcome run_measuring(const std::string& what, const scenario::Scenario& scenario) {
    runner::Progress progress(plan_, kMeasuring, 1, what);
    metrics::Outcome outcome = runner::run_once(runner_, scenario);
    progress.done(1);
    return outcome;
  }

  std::optional<Confirmation> run(const Test& entry) {
    if (runner_.interrupted()) return {};
    return confirmer_.test(entry);
  }

  void measure_timers(Test fault_free) {
    fault_free.test.versions = std::min<std::uint64_t>(fault_free.test.versions, 1);
    fault_free.test.length = kTimeToSeeTimers;
    scenario::Scenario idle = scenario_of(fault_free, program_);
    idle.plan.keeps_run_log = true;
    const metrics::Outcome run = run_measuring("watching the timers", idle);
    if (run.programs && run.programs->run_log)
      suite_.oldest = period_of_timers(run.programs->run_log->messages);
  }

  /// Measures the failure detection time, as the median of a few runs.
  void measure_detection(Test entry) {
    entry.test.length.reset();
    std::vector<Duration> times;
    for (int turn = 0; turn < kRunsOfDetection; ++turn, ++entry.test.seed) {
      runner::Progress progress(plan_, kMeasuring, 1, "timing the failure detection");
      const std::optional<Confirmation> made = run(entry);
      progress.done(1);
      const std::optional<Duration> time = made ? made->result.longest(checks::kDetection) : std::nullopt;
      if (!time || *time == 0) break;
      times.push_back(*time);
    }
    if (!times.empty()) suite_.detection = upper_median(times);
  }

  /// Scales a test's times to the server's failure detection time. Slow detection lengthens them. Fast
  /// detection shortens them only in tests whose faults must end before they are detected, since the server's
  /// other timers may still be slow.
  void fit_to_server(Test& entry) const {
    const Duration detection = suite_.detection.value_or(kUsualDetection);
    const double factor = static_cast<double>(detection) / kUsualDetection;
    if ((factor > 1 && !entry.ignores_detection) || entry.precedes_detection) scale_times(entry.test, factor);
    entry.test.recovery_period = std::max(entry.recovery_period(), 3 * detection / kSecond * kSecond);
  }

  /// Raises the loss in steps of ten points, until a run has a few false deaths. A change to the failure
  /// detector shows only near that limit. The loss stays low enough for the program to pass. `made` is the
  /// run of `entry`, and both are updated.
  void raise_loss(Test& entry, Confirmation& made) {
    constexpr std::int64_t kFewFalseDeaths = 3;
    const auto passes = [](const TestResult& result) {
      return result.bugs.empty() && result.evaluation.reasons.empty() &&
             result.evaluation.unevaluated.empty();
    };
    for (int percent = 30; percent <= 70 && passes(made.result); percent += 10) {
      const auto deaths = made.result.run_result().stats_of(checks::kFalseDeaths);
      if (deaths && deaths->sum >= kFewFalseDeaths) return;
      Test harsher = entry;
      harsher.test.steps.front().set("probability", percent / 100.0);
      std::optional<Confirmation> next = run(harsher);
      if (!next || !passes(next->result)) return;
      entry = std::move(harsher);
      made = *std::move(next);
    }
  }

  /// Runs a test once, to see whether it applies. If it passes and ends early, its recovery period is
  /// quadrupled: among many runs a few recover late, and the longer period costs the others nothing.
  void try_out(StandardTest& test) {
    Test& entry = test.test;
    runner::Progress progress(plan_, kTrying, 1, "trying " + entry.name);
    std::optional<Confirmation> made = run(entry);
    if (made && entry.strains_detector) raise_loss(entry, *made);
    progress.done(1);
    if (!made) {
      entry.why_not = "its cluster could not run";
      test.error = confirmer_.last_refusal();
      return;
    }
    const TestResult& result = made->result;
    for (const verdict::Failure& bug : result.bugs) test.failures.push_back(bug.signature());
    if (!entry.idle_text.empty() && result.outcome.faults.front().eligible == 0)
      entry.why_not = "nodes sent each other " + entry.idle_text;
    else if (!result.evaluation.reasons.empty())
      entry.why_not = result.evaluation.reasons.front();
    else if (!result.evaluation.unevaluated.empty())
      entry.why_not = result.evaluation.unevaluated.front();
    if (!result.bugs.empty()) return;
    const bool ends_early = result.outcome.duration < entry.busy_until() + made->test.recovery_period();
    entry.test.recovery_period = (ends_early ? 4 : 1) * made->test.recovery_period();
  }

  bool random_phases_;
  runner::Runner& runner_;
  const ProgramUnderTest& program_;
  runner::WorkPlan plan_;
  Confirmer confirmer_;
  std::vector<Test> chosen_;  // The tests before they are fitted, in the order of `suite_.tests`.
  Duration deadline_ = kUsualDeadline;
  std::optional<MessagePace> pace_;
  StandardSuite suite_;
};

}  // namespace

StandardSuite standard_suite(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                             runner::Listener& listener, const TakeFitted& take) {
  return SuiteFitter(runner, program, listener, true).fit(seed, {}, take);
}

std::vector<Test> chosen_standard_tests(runner::Runner& runner, const ProgramUnderTest& program,
                                        std::uint64_t seed, std::vector<std::string> names,
                                        runner::Listener& listener) {
  std::erase_if(names, [&](const std::string& name) {
    return !program.server() || !is_fitted(entry_of(name).servers);
  });
  if (names.empty()) return {};
  StandardSuite suite = SuiteFitter(runner, program, listener, false).fit(seed, names, {});
  std::vector<Test> tests;
  tests.reserve(suite.tests.size());
  for (StandardTest& each : suite.tests) tests.push_back(std::move(each.test));
  return tests;
}

Test standard_test(runner::Runner& runner, const ProgramUnderTest& program, std::uint64_t seed,
                   std::string_view name, runner::Listener& listener) {
  const StandardSuite suite = SuiteFitter(runner, program, listener, true).fit(seed, {std::string(name)}, {});
  if (runner.interrupted()) return {};
  const StandardTest& test = suite.tests.front();
  if (!test.test.why_not.empty())
    throw InputError("the test " + quote(name) + " does not apply: " + test.test.why_not +
                     (test.error.empty() ? "" : ": " + test.error));
  return test.test;
}

}  // namespace hearsay::search
