#include "search/suite/test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "runner/load.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"
#include "search/suite/profile.hpp"

namespace hearsay::search {

Duration Test::busy_until() const {
  const bool is_endless =
      std::ranges::any_of(test.steps, [](const testgen::Step& step) { return !step.length(); });
  return std::max(
      {test.steps_end(), test.length.value_or(0), test.writes_end() + (is_endless ? kUsualDeadline : 0)});
}

std::string Test::comment() const {
  const std::size_t begin = about.find('{');
  if (begin == std::string::npos) return about;
  const Duration length = test.steps.empty() ? 0 : test.steps.front().length().value_or(0);
  return about.substr(0, begin) + format_duration(length) + about.substr(about.find('}') + 1);
}

std::uint64_t Test::size() const {
  constexpr Duration kToSettle = 30 * kSecond;
  return static_cast<std::uint64_t>((busy_until() + kToSettle) / kSecond) * test.nodes + test.versions;
}

testgen::TestCase blank_test(const Subject& subject, std::uint64_t seed) {
  testgen::TestCase test = {.seed = seed,
                            .nodes = subject.nodes.value_or(kUsualNodes),
                            .latency = testgen::kFastLinks,
                            .deadline = kUsualDeadline};
  test.set("", "nodes", subject.keys)
      .set_text("nodes", "command", subject.command)
      .set_text("cluster", "commit", "alive");
  if (subject.server())
    test.quiet = subject.quiet();
  else
    test.set_text("nodes", "speaks", "maelstrom").set_text("nodes", "workload", subject.workload);

  const testgen::TestCase file = {.rest = subject.file.written ? *subject.file.written : scenario::Table()};
  for (const auto& [section, key] : {std::pair("cluster", "groups"), {"publish", "keys"}, {"run", "age"}})
    if (const scenario::Node* const written = file.find(section, key)) test.set(section, key, written->value);
  if (const scenario::Node* const written = file.find("", "search")) test.set("", "search", written->value);
  scenario::Array known;
  for (const auto& [signature, why] : subject.file.search.known)
    known.push_back({{},
                     scenario::Table{{{"signature", {}, scenario::node_of(signature)},
                                      {"why", {}, scenario::node_of(why)}}}});
  if (!known.empty()) test.set("", "known", std::move(known));

  test.is_durable = subject.crash || !scenario::has_restart_policy(subject.file.programs);
  return test;
}

testgen::Step drawn_step(std::string_view way, const testgen::TestCase& test, const Subject& subject,
                         Duration at, Duration length) {
  const faults::Draw draw = faults::Draw(Key(test.seed, "ladder")).of(way);
  const std::vector<NodeId> targets = scenario::targets_among(subject.file.programs, test.nodes);
  const NodeId focus = targets[draw.shuffled(static_cast<NodeId>(targets.size())).front()];
  return testgen::Way::named(way).step(draw,
                                       {subject.file.programs, test.nodes, focus, length, subject.crash}, at);
}

Duration deadline_for(const metrics::Outcome& calm) {
  const auto slowest = metrics::latency(metrics::summarize(calm), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kUsualDeadline,
                              4 * kUsualDeadline);
}

std::string noun_of(const testgen::Step& step) {
  return step.drawing == nullptr ? step.kind : std::string(step.drawing->noun);
}

std::string toml_of(const Test& row, const Subject& subject) {
  testgen::TestCase test = row.test;
  test.expectations = expectations_of(subject, !test.steps.empty(), test.versions > 0);
  for (const scenario::Expectation& own : row.test.expectations)
    if (std::ranges::none_of(test.expectations,
                             [&](const auto& each) { return each.condition.figure == own.condition.figure; }))
      test.expectations.push_back(own);

  if (subject.server() && subject.has_versions() && test.versions == 0)
    test.set("clients", "last_writes", true);
  if (!subject.server())
    test.deadline =
        std::max(test.deadline.value_or(0), ((test.steps_end() - test.writes_end()) / kSecond + 2) * kSecond);
  return fmt::format("# {}\n{}", row.comment(), test.set_text("", "name", row.name).toml());
}

scenario::Scenario scenario_of(const Test& row, const Subject& subject) {
  scenario::Scenario scenario = runner::load_text(toml_of(row, subject), row.name, {});
  for (const checks::Figure* figure : demands_of(subject, !row.test.steps.empty()))
    if (scenario::has_last_writes(scenario) && expectation_on(figure->name, scenario) == nullptr)
      scenario.expectations.emplace_back(scenario::expectation_of_none(*figure)).source =
          scenario::Expectation::Source::optional;
  return scenario;
}

TestResult::TestResult(const Test& row, const Subject& subject, metrics::Outcome of_run)
    : scenario(scenario_of(row, subject)), outcome(std::move(of_run)) {
  judgement = verdict::judge(scenario, outcome);
  failures = verdict::failures_in(judgement, scenario, outcome);
  bugs = verdict::bugs_among(failures, scenario, outcome);
}

bool TestResult::is_grave() const {
  return std::ranges::any_of(bugs, [](const verdict::Failure& each) {
    const metrics::Symptom symptom = each.finding.scope.symptoms.front();
    return each.is_new() && each.figure != nullptr && each.is_mistake() && !each.may_mend() &&
           (symptom == metrics::Symptom::crash || symptom == metrics::Symptom::other);
  });
}

bool TestResult::lacks_verdict() const {
  return found().cut_short || found().unjudged_steps > 0 || !found().filter_error.empty() ||
         std::ranges::any_of(checks::figures(), [this](const checks::Figure* figure) {
           return figure->state == checks::Figure::State::asked && found().unjudged.contains(figure->name);
         });
}

/// Containers are judged even without any request.
bool TestResult::is_judged() const {
  const auto has_seen_a_state = [this](const checks::Figure* figure) {
    return figure->state != checks::Figure::State::none && found().tally_of(figure->name);
  };
  return !lacks_verdict() &&
         (!found().traffic.services.empty() || std::ranges::any_of(checks::figures(), has_seen_a_state));
}

std::optional<Duration> TestResult::longest(std::string_view figure) const {
  const std::optional<metrics::Tally> times = found().tally_of(figure);
  return times && times->count > 0 && times->greatest != kNever ? std::optional(times->greatest)
                                                                : std::nullopt;
}

bool TestResult::has_judged_versions() const {
  return found().tally_of(checks::kMissing) || found().tally_of(checks::kDiverged);
}

bool TestResult::loses_versions() const { return checks::losses_in(found()) > 0; }

std::uint64_t TestResult::lacking() const {
  std::uint64_t versions = 0;
  std::set<const checks::Figure*> others;
  for (const verdict::Failure& bug : bugs) {
    if (!bug.is_new() || !bug.may_mend()) continue;
    if (bug.is_loss)
      versions = std::max<std::uint64_t>(found().lacking, 1);
    else
      others.insert(bug.figure);
  }
  for (const checks::Figure* figure : others) versions += found().findings_of(figure->name).size();
  return versions;
}

}  // namespace hearsay::search
