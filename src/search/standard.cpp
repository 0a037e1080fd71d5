#include "search/standard.hpp"

#include <algorithm>
#include <cmath>

#include "base/errors.hpp"
#include "base/median.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
#include "search/confirm.hpp"
#include "search/list.hpp"
#include "search/timer_period.hpp"

namespace hearsay::search {
namespace {

constexpr std::int64_t kFirstRunsOfSuite = 6;

void scale_times(testgen::TestCase& test, double factor) {
  const auto scaled = [factor](Duration time) {
    const Duration unit = (factor < 0.5 ? 10 : 100) * kMillisecond;
    return static_cast<Duration>(std::ceil(factor * static_cast<double>(time) / static_cast<double>(unit))) *
           unit;
  };
  for (testgen::Step& step : test.steps) {
    step.set_at(scaled(step.at())).window.every = scaled(step.window.every);
    if (const std::optional<Duration> length = step.length()) step.set_length(scaled(*length));
    if (step.effect == scenario::Effect::delays) {
      const Duration delay = scaled(step.get<DurationModel>("delay").high);
      step.set("delay", DurationModel{.low = delay, .high = delay});
    }
  }
  if (test.length) test.length = scaled(*test.length);
}

void spread_writes(testgen::TestCase& test) {
  const Duration end = test.length.value_or(std::max(test.writes_end(), test.steps_end()));
  if (test.versions > 0)
    test.interval = std::max(end / static_cast<Duration>(test.versions) / kMillisecond * kMillisecond,
                             std::min(end, kMillisecond));
}

/// Moves all steps, so that the first one has a write in its middle. In a map, only an odd write is sure to
/// have a time of its own.
void aim_at_write(testgen::TestCase& test) {
  if (test.versions == 0) return;
  const testgen::Step& first = test.steps.front();
  const Duration write = (std::max<Duration>(first.at() / test.interval - 1, 1) | 1) * test.interval;
  const Duration half = first.length().value() / 2 / kMillisecond * kMillisecond;
  const Duration shift = std::max(write - half, kMillisecond) - first.at();
  for (testgen::Step& step : test.steps) step.set_at(step.at() + shift);
}

void drop_only_packets(Test& row) {
  for (testgen::Step& step : row.test.steps)
    if (step.drops_uniformly() && step.protocol.empty()) {
      step.protocol = "ip";
      row.about = "The network loses packets at random. Nodes must retransmit.";
    }
}

class SuiteFitter {
 public:
  SuiteFitter(runner::Runner& runner, const Subject& subject, runner::Listener& listener)
      : runner_(runner),
        subject_(subject),
        plan_(listener, kParts),
        confirmer_(runner, subject, listener, false) {}

  /// An empty name stands for all tests.
  StandardSuite fit(std::uint64_t seed, std::string_view only, const TakeFitted& take) && {
    std::vector<Test> rows = standard_tests(subject_, seed);
    const auto applies = [](const Test& row) { return row.why_not.empty(); };
    auto tests = static_cast<std::size_t>(only.empty() ? std::ranges::count_if(rows, applies) : 1);
    plan_.expect(kMeasuring, (subject_.server() ? 2 : 1) + (subject_.has_members() ? kRunsOfDetection : 0));
    plan_.expect(kTrying, tests);

    Test calm = test_among(fixed_tests(subject_, seed), kCalm);
    calm.test.deadline = 4 * kUsualDeadline;
    const metrics::Outcome undisturbed = run_measuring("running without faults", scenario_of(calm, subject_));
    const Duration deadline = deadline_for(undisturbed);
    if (subject_.server() && !undisturbed.lag && !subject_.file.run.age) measure_timers(calm);
    for (Test& row : rows) {
      row.test.expectations.clear();  // `check` compares the traffic itself.
      row.test.rest.table_at("clients").erase("watch");
      row.test.deadline = deadline;
      if (suite_.oldest) row.test.set_text("run", "age", "0s.." + format_duration(*suite_.oldest));
      if (row.name == kDeadMachine && subject_.has_members()) measure_detection(row);
    }
    plan_.finish(kMeasuring);
    if (!only.empty()) rows = {test_among(rows, only)};
    for (Test& row : rows) {
      if (subject_.server()) fit_to_server(row);
      spread_writes(row.test);
      if (row.meets_a_write) aim_at_write(row.test);
      if (row.ends_at_any_phase) row.test.steps.back().longer_by = period_of_ages();
      row.test.set("run", "first_runs", kFirstRunsOfSuite).is_timed = true;
      if (row.test.nodes == 1) row.why_not = "it needs at least 2 nodes";
      StandardTest& test = suite_.tests.emplace_back(StandardTest{std::move(row)});
      if (!test.row.why_not.empty()) continue;
      runner::Progress progress(plan_, kTrying, 1, "trying " + test.row.name);
      try_out(test);
      if (!test.row.why_not.empty())
        --tests;
      else if (take)
        take(test.row, tests);
      progress.done(1);
    }
    return std::move(suite_);
  }

 private:
  enum Part : std::uint8_t { kMeasuring, kTrying, kParts };
  static constexpr int kRunsOfDetection = 5;

  metrics::Outcome run_measuring(const std::string& what, const scenario::Scenario& scenario) {
    runner::Progress progress(plan_, kMeasuring, 1, what);
    metrics::Outcome outcome = runner::run_once(runner_, scenario);
    progress.done(1);
    return outcome;
  }

  std::optional<Confirmed> run(const Test& row) {
    if (runner_.interrupted()) return {};
    return confirmer_.test(row, Purpose::fixed_test);
  }

  void measure_timers(Test calm) {
    calm.test.versions = std::min<std::uint64_t>(calm.test.versions, 1);
    calm.test.length = kTimeToSeeTimers;
    scenario::Scenario idle = scenario_of(calm, subject_);
    idle.programs.keeps_journal = true;
    const metrics::Outcome run = run_measuring("watching the timers", idle);
    if (run.programs && run.programs->journal)
      suite_.oldest = period_of_timers(run.programs->journal->messages);
  }

  /// The ages of a description cover its timers, too.
  Duration period_of_ages() const {
    const std::optional<DurationModel>& ages = subject_.file.run.age;
    return suite_.oldest.value_or(ages && ages->high > ages->low ? ages->high - ages->low : 30 * kSecond);
  }

  /// Takes the median of a few runs.
  void measure_detection(Test row) {
    std::vector<Duration> times;
    for (int turn = 0; turn < kRunsOfDetection; ++turn, ++row.test.seed) {
      runner::Progress progress(plan_, kMeasuring, 1, "timing the failure detection");
      const std::optional<Confirmed> made = run(row);
      progress.done(1);
      const std::optional<Duration> time = made ? made->result.longest(checks::kDetection) : std::nullopt;
      if (!time || *time == 0) break;
      times.push_back(*time);
    }
    if (!times.empty()) suite_.detection = upper_median(times);
  }

  /// A quick detector shortens only what it must not notice. The server's other timers may still be slow.
  void fit_to_server(Test& row) const {
    const Duration detection = suite_.detection.value_or(kUsualDetection);
    const double factor = static_cast<double>(detection) / kUsualDetection;
    if (factor > 1 || row.precedes_detection) scale_times(row.test, factor);
    row.test.quiet = std::max(row.quiet(), 3 * detection / kSecond * kSecond);
    drop_only_packets(row);
  }

  /// Of many runs, a few recover late. A longer recovery period for them is free if the usual run ends early.
  void try_out(StandardTest& test) {
    Test& row = test.row;
    const std::optional<Confirmed> made = run(row);
    if (!made) {
      row.why_not = "its cluster could not run";
      test.error = confirmer_.last_refusal();
      return;
    }
    const TestResult& result = made->result;
    for (const verdict::Failure& bug : result.bugs) test.failures.push_back(bug.signature());
    if (!row.if_idle.empty() && result.outcome.faults.front().eligible == 0)
      row.why_not = "nodes sent each other " + row.if_idle;
    else if (!result.judgement.reasons.empty())
      row.why_not = result.judgement.reasons.front();
    if (!result.bugs.empty()) return;
    const bool ends_early = result.outcome.duration < row.busy_until() + made->row.quiet();
    row.test.quiet = (ends_early ? 4 : 1) * made->row.quiet();
  }

  runner::Runner& runner_;
  const Subject& subject_;
  runner::WorkPlan plan_;
  Confirmer confirmer_;
  StandardSuite suite_;
};

}  // namespace

StandardSuite standard_suite(runner::Runner& runner, const Subject& subject, std::uint64_t seed,
                             runner::Listener& listener, const TakeFitted& take) {
  return SuiteFitter(runner, subject, listener).fit(seed, "", take);
}

Test standard_test(runner::Runner& runner, const Subject& subject, std::uint64_t seed, std::string_view name,
                   runner::Listener& listener) {
  const StandardTest test = SuiteFitter(runner, subject, listener).fit(seed, name, {}).tests.front();
  if (!test.row.why_not.empty() && !runner.interrupted())
    throw InputError("the test " + quote(name) + " does not apply: " + test.row.why_not +
                     (test.error.empty() ? "" : ": " + test.error));
  return test.row;
}

}  // namespace hearsay::search
