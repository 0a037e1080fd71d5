#include "search/suite/test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "runner/load.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {

Duration Test::busy_until() const {
  const bool is_endless =
      std::ranges::any_of(test.steps, [](const testgen::TestStep& step) { return !step.length(); });
  return std::max(
      {test.steps_end(), test.length.value_or(0), test.writes_end() + (is_endless ? kUsualDeadline : 0)});
}

std::string Test::comment() const {
  const std::size_t begin = about.find('{');
  if (begin == std::string::npos) return about;
  const Duration length = test.steps.empty() ? 0 : test.steps.front().length().value_or(0);
  const Duration more = test.steps.empty() ? 0 : test.steps.front().longer_by;
  return about.substr(0, begin) + format_duration(length) +
         (more > 0 ? " to " + format_duration(length + more) : "") + about.substr(about.find('}') + 1);
}

std::uint64_t Test::size() const {
  constexpr Duration kToSettle = 30 * kSecond;
  return static_cast<std::uint64_t>((busy_until() + kToSettle) / kSecond) * test.nodes + test.versions;
}

testgen::TestCase blank_test(const ProgramUnderTest& program, std::uint64_t seed) {
  testgen::TestCase test = {.seed = seed,
                            .nodes = program.nodes.value_or(kUsualNodes),
                            .latency = testgen::kFastLinks,
                            .deadline = kUsualDeadline};
  test.set("", "nodes", program.keys)
      .set_text("nodes", "command", program.command)
      .set_text("cluster", "commit", "alive");
  if (program.server())
    test.recovery_period = program.recovery_period();
  else
    test.set_text("nodes", "speaks", "maelstrom").set_text("nodes", "workload", program.workload);

  const testgen::TestCase file = {.rest = program.file.written ? *program.file.written : scenario::Table()};
  for (const auto& [section, key] : {std::pair("cluster", "groups"), {"publish", "keys"}, {"run", "age"}})
    if (const scenario::Node* const written = file.find(section, key)) test.set(section, key, written->value);
  if (const scenario::Node* const written = file.find("", "search")) test.set("", "search", written->value);
  scenario::Array known;
  for (const auto& [signature, why] : program.file.search.known)
    known.push_back({{},
                     scenario::Table{{{"signature", {}, scenario::node_of(signature)},
                                      {"why", {}, scenario::node_of(why)}}}});
  if (!known.empty()) test.set("", "known", std::move(known));
  if (program.crash) test.set("nodes", "durable", true);
  return test;
}

testgen::TestStep drawn_step(std::string_view generator_name, const testgen::TestCase& test,
                             const ProgramUnderTest& program, Duration at, Duration length) {
  const faults::RandomSource random = faults::RandomSource(RandomKey(test.seed, "ladder")).of(generator_name);
  const std::vector<NodeId> targets = scenario::targets_among(program.file.programs, test.nodes);
  const NodeId focus = targets[random.shuffled(static_cast<NodeId>(targets.size())).front()];
  return testgen::StepGenerator::named(generator_name)
      .step(random, {program.file.programs, test.nodes, focus, length, program.is_durable()}, at);
}

/// Picks an odd-numbered write, since in a key-value workload an even-numbered one may be made at the same
/// time as its predecessor, instead of at its own time.
void aim_at_write(testgen::TestCase& test) {
  if (test.versions == 0) return;
  const testgen::TestStep& first = test.steps.front();
  const Duration write = (std::max<Duration>(first.at() / test.interval - 1, 1) | 1) * test.interval;
  const Duration half = first.length().value() / 2 / kMillisecond * kMillisecond;
  const Duration shift = std::max(write - half, kMillisecond) - first.at();
  for (testgen::TestStep& step : test.steps) step.set_at(step.at() + shift);
}

Duration deadline_for(const metrics::Outcome& fault_free) {
  const auto slowest = metrics::latency(metrics::summarize(fault_free), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kUsualDeadline,
                              4 * kUsualDeadline);
}

std::string noun_of(const testgen::TestStep& step) {
  return step.generator == nullptr ? step.kind : std::string(step.generator->noun);
}

std::string toml_of(const Test& entry, const ProgramUnderTest& program) {
  testgen::TestCase test = entry.test;
  test.expectations = expectations_of(program, !test.steps.empty(), test.versions > 0);
  for (const scenario::Expectation& own : entry.test.expectations)
    if (std::ranges::none_of(test.expectations,
                             [&](const auto& each) { return each.condition.spec == own.condition.spec; }))
      test.expectations.push_back(own);

  if (program.server() && program.has_versions() && test.versions == 0 &&
      !scenario::generates_own_writes(program.file))
    test.set("clients", "last_writes", true);
  if (!program.server())
    test.deadline =
        std::max(test.deadline.value_or(0), ((test.steps_end() - test.writes_end()) / kSecond + 2) * kSecond);
  return fmt::format("# {}\n{}", entry.comment(), test.set_text("", "name", entry.name).toml());
}

scenario::Scenario scenario_of(const Test& test, const ProgramUnderTest& program) {
  scenario::Scenario scenario = runner::load_text(toml_of(test, program), test.name, {});
  for (const checks::MetricSpec* metric : demands_of(program, !test.test.steps.empty()))
    if (scenario::has_last_writes(scenario) && expectation_on(metric->name, scenario) == nullptr)
      scenario.expectations.emplace_back(scenario::expectation_of_none(*metric)).source =
          scenario::Expectation::Source::optional;
  return scenario;
}

TestResult::TestResult(const Test& test, const ProgramUnderTest& program, metrics::Outcome of_run)
    : scenario(scenario_of(test, program)), outcome(std::move(of_run)) {
  evaluation = verdict::evaluate(scenario, outcome);
  failures = verdict::failures_in(evaluation, scenario, outcome);
  bugs = verdict::bugs_among(failures, scenario, outcome);
}

bool is_severe(const verdict::Failure& bug) {
  const metrics::Symptom symptom = bug.finding.scope.symptoms.front();
  return bug.is_new() && bug.spec != nullptr && bug.is_violation() && !bug.may_recover() &&
         (symptom == metrics::Symptom::crash || symptom == metrics::Symptom::other);
}

bool TestResult::is_severe() const { return std::ranges::any_of(bugs, search::is_severe); }

bool TestResult::is_missing_verdict() const {
  return run_result().cut_short || run_result().unevaluated_steps > 0 ||
         !run_result().description_error.empty() ||
         std::ranges::any_of(checks::metric_specs(), [this](const checks::MetricSpec* metric) {
           return metric->state == checks::MetricSpec::State::asked &&
                  run_result().unevaluated.contains(metric->name);
         });
}

/// A run of containers counts as evaluated even if its description has no requests.
bool TestResult::is_evaluated() const {
  const auto has_seen_a_state = [this](const checks::MetricSpec* metric) {
    return metric->state != checks::MetricSpec::State::none && run_result().stats_of(metric->name);
  };
  return !is_missing_verdict() && (!run_result().traffic.services.empty() ||
                                   std::ranges::any_of(checks::metric_specs(), has_seen_a_state));
}

std::optional<Duration> TestResult::longest(std::string_view metric) const {
  const std::optional<metrics::MetricStats> times = run_result().stats_of(metric);
  return times && times->count > 0 && times->max != kNever ? std::optional(times->max) : std::nullopt;
}

bool TestResult::has_evaluated_versions() const {
  return run_result().stats_of(checks::kMissing) || run_result().stats_of(checks::kDiverged);
}

bool TestResult::loses_versions() const { return checks::losses_in(run_result()) > 0; }

std::uint64_t TestResult::missing() const {
  std::uint64_t versions = 0;
  std::set<const checks::MetricSpec*> others;
  for (const verdict::Failure& bug : bugs) {
    if (!bug.is_new() || !bug.may_recover()) continue;
    if (bug.is_loss)
      versions = std::max<std::uint64_t>(run_result().missing, 1);
    else
      others.insert(bug.spec);
  }
  for (const checks::MetricSpec* metric : others) versions += run_result().findings_of(metric->name).size();
  return versions;
}

}  // namespace hearsay::search
