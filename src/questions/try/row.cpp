#include "questions/try/row.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "questions/try/profile.hpp"
#include "runner/load.hpp"

namespace hearsay::questions {


Duration Row::busy_until() const {
  const bool is_endless =
      std::ranges::any_of(test.steps, [](const search::Step& step) { return !step.length(); });
  return std::max({test.steps_end(), test.length.value_or(0),
                   test.writes_end() + (is_endless ? kUsualDeadline : 0)});
}

std::uint64_t Row::size() const {
  constexpr Duration kToSettle = 30 * kSecond;
  return static_cast<std::uint64_t>((busy_until() + kToSettle) / kSecond) * test.nodes + test.versions;
}

search::TestCase blank_test(const Subject& subject, std::uint64_t seed) {
  search::TestCase test = {.seed = seed, .nodes = subject.nodes.value_or(kUsualNodes), .latency = search::kFastLinks, .deadline = kUsualDeadline};
  test.set("", "nodes", subject.keys).set_text("nodes", "command", subject.command).set_text("cluster", "commit", "alive");
  if (subject.server())
    test.quiet = subject.profile().quiet;
  else
    test.set_text("nodes", "speaks", "maelstrom").set_text("nodes", "workload", subject.workload);

const search::TestCase file = {.rest = subject.file.written ? *subject.file.written : scenario::Table()};
  for (const auto& [section, key] : {std::pair("cluster", "groups"), {"publish", "keys"}})
    if (const scenario::Node* const written = file.find(section, key)) test.set(section, key, written->value);
  return test;
}

search::Step drawn_step(std::string_view way, const search::TestCase& test, const Subject& subject,
                        Duration at, Duration length) {
  const faults::Draw draw = faults::Draw(Key(test.seed, "ladder")).of(way);
  return search::Way::named(way).step(
      draw, {subject.file.programs, test.nodes, draw.shuffled(test.nodes).front(), length, subject.crash},
      at);
}

std::string noun_of(const search::Step& step) {
  return step.drawing == nullptr ? step.kind : std::string(step.drawing->noun);
}

std::string toml_of(const Row& row, const Subject& subject) {
  search::TestCase test = row.test;
  test.expectations = expectations_of(subject, !test.steps.empty(), test.versions > 0);
  for (const scenario::Expectation& own : row.test.expectations)
    if (std::ranges::none_of(test.expectations, [&](const auto& each) { return each.condition.figure == own.condition.figure; }))
      test.expectations.push_back(own);
  if (test.length) test.length = std::max(*test.length, test.steps_end());
  if (!subject.server())
    test.deadline = std::max(test.deadline.value_or(0), ((test.steps_end() - test.writes_end()) / kSecond + 2) * kSecond);
  return fmt::format("# {}\n{}", row.about, test.set_text("", "name", row.name).toml());
}

scenario::Scenario scenario_of(const Row& row, const Subject& subject) {
  return runner::load_text(toml_of(row, subject), row.name, {});
}

TestResult::TestResult(const Row& row, const Subject& subject, measure::Outcome of_run)
    : outcome(std::move(of_run)), is_durable(row.test.is_durable) {
  const scenario::Scenario scenario = scenario_of(row, subject);
  judgement = verdict::judge(scenario, outcome);
  failures = verdict::failures_in(judgement, scenario, outcome);
}

bool TestResult::is_grave() const {
  return std::ranges::any_of(failures, [](const verdict::Failure& each) {
    const measure::Symptom symptom = each.finding.scope.symptoms.front();
    return !each.warns() && each.figure != nullptr && !each.figure->may_mend &&
           (symptom == measure::Symptom::crash || symptom == measure::Symptom::other);
  });
}

bool TestResult::is_judged() const {
  if (found().cut_short ||
      std::ranges::any_of(std::array{checks::kDisagreements, checks::kBroken, checks::kBreaches},
                          [this](std::string_view figure) { return found().unjudged.contains(figure); }))
    return false;
  return (!outcome.versions.empty() && (is_durable || has_judged_versions())) ||
         found().tally_of(checks::kDisagreements) || found().tally_of(checks::kBroken) ||
         found().tally_of(checks::kBreaches) ||
         std::ranges::any_of(checks::figures(), [this](const checks::Figure* figure) {
           return figure->story == checks::Figure::Story::members && found().tally_of(figure->name);
         });
}

bool TestResult::has_judged_versions() const {
  return found().tally_of(checks::kMissing) || found().tally_of(checks::kDiverged);
}

bool TestResult::loses_versions() const { return checks::losses_in(found()) > 0; }

std::uint64_t TestResult::lacking() const {
  std::uint64_t versions = 0;
  std::uint64_t others = 0;
  for (const verdict::Failure& failure : failures) {
    if (failure.warns()) continue;
    if (failure.figure == nullptr || !failure.figure->may_mend) return 0;
    if (failure.is_loss)
      versions = found().lacking;
    else
      others += found().count_of(failure.figure->name);
  }
  return versions + others;
}

}  // namespace hearsay::questions
