#include "search/tester.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "checks/flood.hpp"
#include "checks/same_failure.hpp"
#include "checks/signature.hpp"
#include "scenario/written.hpp"
#include "search/coverage.hpp"
#include "search/releases.hpp"
#include "search/row_text.hpp"
#include "search/suite/profile.hpp"
#include "triage/target.hpp"

namespace hearsay::search {

namespace {

/// A fixed row explains more than a drawn run, and shrinks sooner.
bool is_simpler(const Test& row, const Test& other) { return row.is_fixed() && !other.is_fixed(); }

record::Example::Urgency urgency_of(const metrics::Finding* finding, const Subject& subject) {
  using Urgency = record::Example::Urgency;
  if (finding == nullptr) return Urgency::usual;
  if (finding->excused) return Urgency::expected;
  if (!finding->request.empty()) return Urgency::broken;
  const auto allows_it = [&](const scenario::Expectation& each) {
    return each.condition.figure->name == finding->figure && each.severity == scenario::Severity::warn;
  };
  return std::ranges::any_of(subject.expectations, allows_it) ? Urgency::expected : Urgency::usual;
}

record::Item item_of(const verdict::Failure& bug) {
  return {bug.is_new() ? record::Item::Of::failure : record::Item::Of::known_failure, bug.signature()};
}

}  // namespace

std::uint64_t Tester::budget_by_time(const Test& row) const {
  constexpr std::uint64_t kWorkToStart = 100'000;
  constexpr std::uint64_t kWorkOfWrite = 200;  // steps for each version and node
  const Duration rounds =
      1 + std::ranges::count(row.test.steps, scenario::Effect::settles, &testgen::Step::effect);
  const Duration time = row.busy_until() + kUsualDeadline + rounds * row.quiet();
  const std::uint64_t usual = kWorkToStart +
                              10 * work_of_second * static_cast<std::uint64_t>(time / kSecond) +
                              row.test.versions * row.test.nodes * kWorkOfWrite;
  return std::max(usual, subject.file.clients.budget.value_or(0));
}

void Tester::warn(const std::string& signature, const Confirmed& run, const std::string& text,
                  bool is_headline, const std::string& brief) {
  const record::Item warning = {record::Item::Of::warning, signature};
  if (recorder.example_of(warning) == nullptr) {
    const metrics::Finding* const finding = checks::finding_with(signature, run.result.found().findings);
    recorder.explain(warning, run.row,
                     {.text = text,
                      .scenario = toml_of(run.row, subject),
                      .check = finding == nullptr ? "" : check_of(*finding),
                      .urgency = urgency_of(finding, subject)});
  }
  recorder.see(warning, text, is_headline, brief);
}

/// A fixed row itself tells of lost versions.
void Tester::warn(const Confirmed& run) {
  for (const verdict::Failure& failure : run.result.failures)
    if (failure.warns() && (!failure.is_loss || !run.row.is_fixed()))
      warn(failure.signature(), run, lead_of(run.row) + failure.text());
  for (const metrics::Finding& warning : run.result.found().findings_of(checks::kWarning))
    warn(checks::signature_of(warning), run, lead_of(run.row) + warning.text);
}

void Tester::note_rare_lines(const Test& row, const TestResult& result) {
  if (!row.is_early || row.test.steps.size() != 1) return;
  std::vector<std::string>& lines = rare_lines[row.test.steps.front().effect];
  for (const std::string& phrase : result.found().phrases)
    if (!calm_phrases.contains(phrase) && std::ranges::count(lines, phrase) == 0) lines.push_back(phrase);
}

/// The runs that examine a failure keep the short quiet time, unless the program has shown that it is slow.
Counterexample Tester::counterexample_of(const verdict::Failure& bug, const Confirmed& run) const {
  const Test& row = run.row;
  Counterexample failure = {.row = row,
                            .bug = item_of(bug),
                            .names_a_symptom = checks::names_only_a_symptom(bug.finding),
                            .has_untested_blame = bug.finding.has_untested_blame,
                            .work = run.result.found().work,
                            .outcome = triage::bare_copy_of(run.result.outcome),
                            .stem = checks::stem_of(bug.finding),
                            .finding = bug.finding,
                            .run = runs_with_bugs};
  for (const metrics::Finding& each : run.result.found().findings)
    if (each.counts_as == bug.finding.counts_as)
      failure.finding.places.insert(each.places.begin(), each.places.end());
  if (run.waited && bug.may_mend()) {
    failure.waited = row.quiet();
    if (!run.waited->has_progress && confirmer.quiet() <= kUsualQuiet)
      failure.row.test.quiet = run.before_wait.scenario.clients.quiet;
  }

  if (std::ranges::count(demands_of(subject, !row.test.steps.empty()), bug.figure) > 0)
    failure.row.test.expectations.push_back(bug.expectation);
  // The budget has ended this flood. Each smaller run would cost as much.
  failure.can_shrink = !checks::is_flood(bug.finding) || !row.test.budget || failure.work <= *row.test.budget;
  if (failure.can_shrink) failure.row.test.budget.reset();
  return failure;
}

void Tester::note_failure(Counterexample failure, record::Example example, bool is_headline,
                          const std::string& brief) {
  recorder.see(
      failure.bug,
      failure.is_new() ? example.text : fmt::format("known ({}): {}", example.why_known, example.text),
      is_headline, failure.is_new() ? brief : "");
  example.names_a_symptom = failure.names_a_symptom;
  const auto earlier = std::ranges::find(trial.failures, failure.bug, &Counterexample::bug);
  const bool is_first = earlier == trial.failures.end();
  const bool is_further = !is_first && (!is_simpler(failure.row, earlier->row) || earlier->is_examined);
  if (is_further && !(plan.keeps_going && failure.is_new() && failure.names_a_symptom &&
                      failure.row.is_fixed() && trial.has_virtual_time))
    return;

  Test row = failure.row;
  if (failure.waited) {
    row.test.quiet = *failure.waited;
    example.thresholds = {
        fmt::format(R"(still fails after a wait of {}; "quiet" in [clients] sets a longer one)",
                    format_duration(*failure.waited))};
  }
  example.scenario = failure.original = toml_of(row, subject);
  example.may_shrink = failure.is_new() && failure.can_shrink && trial.has_virtual_time;
  if (is_further) {
    example.signature = failure.bug.name;
    failure.further = std::move(example);
    return trial.failures.push_back(std::move(failure));
  }
  const record::Example* const recorded = recorder.example_of(failure.bug);
  failure.is_examined = recorded != nullptr && ((!recorded->story.empty() && !recorded->thresholds.empty()) ||
                                                !recorded->same_as.empty());
  if (!failure.is_examined) recorder.explain(failure.bug, row, std::move(example));
  if (is_first)
    trial.failures.push_back(std::move(failure));
  else
    *earlier = std::move(failure);
}

/// With two releases, the first failure says how each does alone.
bool Tester::note_bugs(const Confirmed& run) {
  const Test& row = run.row;
  std::vector<verdict::Failure> bugs = run.result.bugs;
  std::erase_if(bugs, [&](const verdict::Failure& bug) {
    return bug.may_mend() && bug.is_new() && !confirmer.has_seen(bug) && run.end != Confirmed::End::fails;
  });
  ++runs_with_bugs;
  const bool are_all_old =
      std::ranges::all_of(bugs, [this](const auto& bug) { return confirmer.has_seen(bug); });
  for (const verdict::Failure& bug : bugs) {
    Counterexample failure = counterexample_of(bug, run);
    record::Example example = {.kind = bug.is_loss && failure.has_untested_blame ? "" : bug.finding.flaw.kind,
                               .text = lead_of(row) + what_failed(bug, run.result),
                               .why_known = bug.is_new() ? "" : subject.file.search.known.at(bug.entry)};
    example.check = check_of(bug.finding);
    std::string brief = lead_of(row) + failure_in_brief(bug, run.result);
    const bool is_first = !confirmer.has_seen(bug);
    if (is_first) {
      if (!subject.from.empty() && trial.failures.empty()) {
        const std::string alone = "; " + how_each_does_alone(runner, subject, row);
        example.text += alone;
        brief += alone;
      }
      if (!bug.is_new() && bug.entry != bug.signature() && !bug.finding.lacks_frame())
        example.text +=
            fmt::format(". Its entry may also accept other bugs; a narrower one is: signature = {}",
                        scenario::toml_string(bug.signature()));
      confirmer.remember(bug);
    }
    if (!bug.is_new()) recorder.facts().counts[{record::Item::Of::entry, bug.entry}] = 1;
    note_failure(std::move(failure), std::move(example),
                 row.is_fixed() && (is_first || (are_all_old && &bug == &bugs.front())), brief);
  }
  return std::ranges::any_of(bugs, &verdict::Failure::is_new);
}

}  // namespace hearsay::search
