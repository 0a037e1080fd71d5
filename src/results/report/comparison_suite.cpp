#include <fmt/format.h>

#include <algorithm>

#include "base/unicode.hpp"
#include "results/report/check.hpp"
#include "results/report/layout.hpp"
#include "results/report/result_tables.hpp"
#include "results/report/test_suite.hpp"

namespace hearsay::report {
namespace {

std::string title(const Row& row) {
  std::string text = row.result.scenario.name;
  for (const Setting& setting : row.settings) text += fmt::format(" {}={}", setting.key, setting.value);
  return text;
}

TestCase difference_case(const Row& row, const std::string& command) {
  TestCase shown = {.name = "not worse than the reference", .where = {.file = row.result.scenario.file}};
  for (const verdict::Change& change : row.standing->changes)
    if (change.worse) shown.message += (shown.message.empty() ? "" : "; ") + change_text(change);
  if (shown.message.empty()) shown.message = "nothing is worse";
  shown.details = shown.message + '\n';
  if (row.standing->is != Standing::Is::worse) return shown;
  shown.end = TestCase::End::fail;
  shown.type = "fail";
  shown.details += "to reproduce: " + command + '\n';
  return shown;
}

bool fails_the_gate(const verdict::Judged& judged) {
  return judged.verdict == verdict::Verdict::fail && judged.severity == scenario::Severity::fail;
}

/// An inconclusive expectation does not stop the gate, so its case only warns.
TestSuite suite_of_row(const Row& row) {
  Result result = row.result;
  result.judgement.verdict = verdict_on(row);
  for (verdict::Judged& judged : result.judgement.expectations)
    if (judged.verdict == verdict::Verdict::inconclusive) judged.severity = scenario::Severity::warn;
  return test_suite(result);
}

}  // namespace

verdict::Verdict verdict_on(const Row& row) {
  if (row.standing && row.standing->is == Standing::Is::worse) return verdict::Verdict::fail;
  const verdict::Judgement& judgement = row.result.judgement;
  if (std::ranges::any_of(judgement.expectations, fails_the_gate)) return verdict::Verdict::fail;
  const bool sound = judgement.reasons.empty() && judgement.bugs.empty();
  return sound ? verdict::Verdict::pass : verdict::Verdict::inconclusive;
}

std::vector<std::string> gate_failures(const Comparison& comparison) {
  std::vector<std::string> lines;
  for (const Row& row : comparison.rows) {
    const auto add = [&](const std::string& why) { lines.push_back(printable(title(row) + " " + why)); };
    if (row.standing && row.standing->is == Standing::Is::worse)
      add("is worse than the reference: " + difference_case(row, "").message);
    for (const verdict::Judged& judged : row.result.judgement.expectations)
      if (fails_the_gate(judged)) add(fmt::format("fails {}: {}", in_full(judged), judged.why));
    if (const verdict::Change* const change = row.standing ? most_telling(row.standing->changes) : nullptr)
      lines.push_back(printable(title(row) + ": " + worst_runs(*change)));
  }
  return lines;
}

std::string commands_for_worst_runs(const Comparison& comparison, const TextStyle& style) {
  std::string lines;
  for (const Row& row : comparison.rows)
    if (const verdict::Change* const change = row.standing ? most_telling(row.standing->changes) : nullptr;
        change != nullptr && !row.show.empty())
      lines += next_step("Worst run", fmt::format("{} --seed {}", row.show, change->seeds.front()), style);
  return lines;
}

std::vector<TestSuite> test_suites(const Comparison& comparison) {
  std::vector<TestSuite> suites;
  for (const Row& row : comparison.rows) {
    TestSuite suite = suite_of_row(row);
    suite.name = title(row);
    for (const Setting& setting : row.settings) suite.properties.emplace_back(setting.key, setting.value);
    if (row.standing) suite.cases.push_back(difference_case(row, row.result.command));
    suites.push_back(std::move(suite));
  }
  for (const Missing& missing : comparison.missing) suites.push_back(test_suite(missing));
  return suites;
}

}  // namespace hearsay::report
