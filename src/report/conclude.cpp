// Builds the `Conclusion` of `run`, `check`, `compare`, `sweep` and `limit`.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "checks/after_load.hpp"
#include "checks/kinds.hpp"
#include "regression/samples.hpp"
#include "report/check/change_notes.hpp"
#include "report/check/check.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"
#include "scenario/pattern.hpp"
#include "verdict/per_run_bounds.hpp"
#include "verdict/unchecked.hpp"

namespace hearsay::report {
namespace {

using verdict::Verdict;

/// Gathers the verdicts and the notes of the scenarios or rows of a command.
class ConclusionBuilder {
 public:
  void add(std::string name, const Result& result, Verdict verdict, Notes notes) {
    verdict_ = std::min(verdict_, verdict);
    has_bug_ |= !result.evaluation.bugs.empty();
    parts_.push_back({std::move(name), std::move(notes)});
  }

  Conclusion finish(const std::vector<MissingResult>& missing, std::string counts, Notes whole = {}) {
    static const scenario::Pattern line_break(R"(\n *)");
    for (const MissingResult& each : missing) {
      verdict_ = std::min(verdict_, Verdict::inconclusive);
      parts_.push_back(
          {each.name.empty() ? each.scenario.file : each.name,
           {{.level = Level::inconclusive,
             .text = each.why.empty() ? "not run" : "no result: " + line_break.replaced(each.why, " "),
             .priority = each.why.empty() ? 0 : 1,
             .has_case = true}}});
    }
    return {verdict_, std::move(counts), merge_notes(parts_, std::move(whole)), has_bug_};
  }

 private:
  std::vector<NotedPart> parts_;
  Verdict verdict_ = Verdict::pass;
  bool has_bug_ = false;
};

/// If the verdict is a pass, adds a note on the smallest share of seeds that a regression must affect to be
/// found. `shares` has that of each scenario, or 0 if it is unknown.
void add_sensitivity_note(std::vector<double> shares, Conclusion& conclusion) {
  std::erase(shares, 0);
  if (conclusion.verdict != Verdict::pass || shares.empty()) return;
  const double min = std::ceil(100 * std::ranges::min(shares));
  const double max = std::ceil(100 * std::ranges::max(shares));
  conclusion.notes.push_back(
      {Level::not_checked,
       fmt::format(
           "these runs find a regression that shows with at least {}% of all seeds{}; a rarer one can pass",
           min, min == max ? "" : fmt::format(", or {}% in the scenario with the fewest runs", max))});
}

/// Whether the runs of servers were too short to measure the traffic after the load. With `--gate`, a
/// comparison makes its runs long enough, but rows from a store may have been measured without that option.
bool has_no_traffic_after_load(const Result& result) {
  if (!result.outcome.programs || !result.scenario.programs.server ||
      result.scenario.clients.recovery_period.value_or(kNever) / 2 >= checks::kTimeAfterLoad)
    return false;
  const std::optional<metrics::MetricStats> time =
      result.outcome.programs->stats_of(checks::metric_named("bytes_after")->per);
  return time && time->max < checks::kTimeAfterLoad;
}

/// Attaches a reproducing command to the row's most severe failure note. The command repeats the worst run,
/// or all runs if the expectation is on a rate.
void add_command(const VariantResult& row, Notes& notes) {
  const auto most_severe = std::ranges::min_element(notes, {}, [](const Note& note) {
    return std::tuple(note.command.empty(), note.level, note.metrics.empty(), -note.priority);
  });
  if (row.run.empty() || most_severe == notes.end() || !most_severe->command.empty() ||
      most_severe->level != Level::failure)
    return;
  const Result& result = row.result;
  for (std::size_t i = 0; i < result.scenario.expectations.size(); ++i) {
    const scenario::Expectation& each = result.scenario.expectations[i];
    if (!std::ranges::contains(most_severe->metrics, regression::text_of(each.that, each.during))) continue;
    const std::optional<std::size_t> run = verdict::worst_run(result.scenario, i, result.outcome);
    most_severe->command = fmt::format("{} --repeat {} --seed {}", row.run, run ? 1 : result.outcome.runs,
                                       result.outcome.seed + run.value_or(0));
  }
}

/// Returns the notes on one row. `has_gate` is whether `--gate` asks for a verdict. Without it, rows are
/// expected to differ, so a worse row gets a note on its changes only if it has a new failure.
Notes notes_of_row(const VariantResult& row, bool has_gate) {
  Notes notes;
  std::vector<regression::Change> changes =
      row.relative ? row.relative->changes : std::vector<regression::Change>();
  if (!has_gate)
    std::erase_if(changes,
                  [](const regression::Change& each) { return each.reason != regression::Reason::new_bug; });
  add_changes(changes, "the reference row", row.run.empty() ? "" : row.run + " --repeat 1", notes);
  std::ranges::copy_if(notes_of_compared(row.result), std::back_inserter(notes),
                       [](const Note& note) { return note.topic != kTopicOfModel; });
  add_command(row, notes);
  if (has_gate)
    for (const std::string& why : unevaluated_in(row)) notes.push_back({Level::inconclusive, why});
  if (has_gate && has_no_traffic_after_load(row.result))
    notes.push_back({Level::not_checked,
                     "these runs are too short to compare the traffic after the load. To get it, sweep again "
                     "with --set clients.watch=30s"});
  if (!row.has_signatures && row.result.outcome.programs)
    notes.push_back(
        {Level::not_checked,
         "an earlier release stored these results without the signatures of failures, and without the "
         "reasons for skipped checks. To get them, sweep again with another --store"});
  return notes;
}

}  // namespace

Conclusion conclude(const Results& results) {
  ConclusionBuilder all;
  for (const Result& result : results.results) {
    Notes notes = notes_of(result);
    // Without a topic, `merge_notes` merges only notes with identical texts. That suits these scenarios,
    // which are unrelated.
    for (Note& note : notes) note.topic.clear();
    all.add(result.scenario.file, result, result.evaluation.verdict, std::move(notes));
  }
  const bool is_single = !results.several && results.results.size() == 1;
  return all.finish(results.missing,
                    is_single ? counts_in_words(results.results.front()) : counts_in_words(results));
}

Conclusion conclude(const CheckResults& checks) {
  ConclusionBuilder all;
  for (const CheckResult& check : checks.all)
    all.add(check.result.scenario.name, check.result, check.verdict, notes_of(check, checks.is_update));
  Notes whole;
  for (const std::string& warning : checks.warnings)
    whole.push_back({.level = Level::warning, .text = warning, .priority = 100});
  Conclusion conclusion = all.finish(checks.missing, counts_in_words(checks), std::move(whole));
  std::vector<double> shares;
  for (const CheckResult& check : checks.all)
    if (!check.pairs_agree) shares.push_back(check.visible_share);
  add_sensitivity_note(std::move(shares), conclusion);
  if (conclusion.verdict == Verdict::pass && !checks.all.empty() &&
      std::ranges::all_of(checks.all, &CheckResult::pairs_agree))
    conclusion.notes.push_back(
        {Level::not_checked,
         "a change in code that these runs did not reach can pass; --repeat runs more seeds"});
  return conclusion;
}

Conclusion conclude(const ComparisonResult& comparison) {
  ConclusionBuilder all;
  verdict::SimulationCaveats unchecked;
  for (const VariantResult& row : comparison.rows) {
    all.add(name_of_row(comparison.by_scenario ? scenario_of(comparison, row) : "", row.settings), row.result,
            verdict_on(row), notes_of_row(row, comparison.has_gate));
    unchecked.add(row.result.scenario);
  }
  Notes whole = {{comparison.has_gate ? Level::inconclusive : Level::not_checked, comparison.advice},
                 {Level::warning, note_on_lag(comparison)},
                 {Level::warning, unchecked.text()}};
  if (comparison.is_interrupted)
    whole.push_back({Level::inconclusive,
                     std::string(comparison.is_out_of_time ? "the time of --for ran out" : "interrupted") +
                         ", so the rows have fewer runs than planned"});
  Conclusion conclusion = all.finish(comparison.missing, counts_in_words(comparison), std::move(whole));
  if ((!comparison.advice.empty() || comparison.is_interrupted) && conclusion.verdict == Verdict::pass)
    conclusion.verdict = Verdict::inconclusive;
  if (!comparison.has_gate) conclusion.verdict.reset();
  add_sensitivity_note({comparison.visible_share}, conclusion);
  return conclusion;
}

Conclusion conclude(const LimitResult& limit) {
  std::vector<NotedPart> parts;
  parts.reserve(limit.rows.size());
  for (const LimitRow& row : limit.rows)
    parts.push_back({name_of_row("", {{limit.key, row.value}}), row.notes});
  Notes whole = {{Level::warning, limit.unchecked}};
  if (limit.coupled)
    whole.push_back({Level::warning,
                     "Versions share messages here, so these verdicts are less reliable than those of "
                     "`hearsay run`: leave a margin."});
  return {.notes = merge_notes(parts, std::move(whole))};
}

}  // namespace hearsay::report
