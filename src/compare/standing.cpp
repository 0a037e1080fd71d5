#include "compare/standing.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>

#include "regression/decide.hpp"
#include "regression/old_samples.hpp"
#include "verdict/doubt.hpp"

namespace hearsay::compare {
namespace {

/// The subject of the first change for the worse; empty: there is none.
std::string worse_in(const std::vector<regression::Change>& changes) {
  const auto worse = std::ranges::find_if(changes, &regression::Change::is_worse);
  return worse == changes.end() ? "" : worse->subject;
}

/// A row is not praised for its latency while it seems to lose more.
bool may_be_worse(const regression::Change& change) {
  const bool falls = (change.kind == regression::Kind::rate || change.kind == regression::Kind::bound) &&
                     change.evidence.interval && change.evidence.interval->high < 0;
  return change.is_worse() || change.is_undecided() || falls;
}

/// Returns those figures of one row that can be compared with the other row.
regression::Samples comparable_figures(const report::Row& one, const report::Row& other) {
  regression::Samples before = regression::samples_of(one.result.scenario, one.result.outcome);
  if (one.has_signatures != other.has_signatures) {
    before.signatures.reset();
    before.findings.reset();
  }
  if (one.method != other.method) {
    const report::Row& older = one.method < other.method ? one : other;
    const scenario::Scenario& scenario = older.result.scenario;
    const bool loses = metrics::summarize(older.result.outcome).lost > 0;
    const regression::Keys rules = regression::rules_of(scenario);
    regression::keep_comparable(
        before, {older.method, !scenario.programs.command.empty(),
                 regression::has_effect(rules, scenario::Effect::stops), loses,
                 older.result.outcome.lag && regression::has_effect(rules, scenario::Effect::pauses)});
  }
  return before;
}

std::vector<regression::Change> changes_between(const report::Row& one, const report::Row& other,
                                                double error) {
  const regression::Samples before = comparable_figures(one, other);
  const report::Result& now = other.result;
  return regression::compare(before, {now.scenario, now.outcome, now.judgement},
                             {error / static_cast<double>(regression::parts_of_error(before, now.outcome)),
                              regression::rules_of(one.result.scenario)});
}

/// The subject of the first change for the better: it would be worse in the other direction. Fewer
/// expectations are not an improvement, and a crash that does not come again may only be rare.
std::string better_in(const report::Row& one, const report::Row& other, double error) {
  std::vector<regression::Change> changes = changes_between(other, one, error);
  std::erase_if(changes,
                [](const auto& change) { return change.evidence.loss != regression::Strength::significant; });
  return worse_in(changes);
}

/// The chance of a false alarm for one row at one look.
double error_of_row(const report::Comparison& comparison, double error = regression::kFalseAlarm) {
  return error /
         static_cast<double>((comparison.rows.size() - 1) *
                             (comparison.rows.front().result.outcome.programs ? 1 : comparison.looks));
}

report::Standing standing_of(const report::Row& row, const report::Row& reference, double error) {
  report::Standing standing = {changes_between(reference, row, error)};
  const std::string worse = worse_in(standing.changes);
  const bool is_no_worse = std::ranges::none_of(standing.changes, may_be_worse);
  const std::string better = is_no_worse ? better_in(reference, row, error) : "";
  if (!worse.empty()) standing.is = report::Standing::Is::worse;
  if (!better.empty()) standing.is = report::Standing::Is::better;
  standing.in = worse + better;
  return standing;
}

bool is_interrupted(const report::Row& row) { return row.result.outcome.interrupted; }

}  // namespace

void set_against(report::Comparison& comparison, std::size_t reference, double error) {
  std::vector<report::Row>& rows = comparison.rows;
  rows[reference].reference = true;
  for (report::Row& row : rows)
    if (!row.reference && !is_interrupted(rows[reference]) && !is_interrupted(row))
      row.standing = standing_of(row, rows[reference], error_of_row(comparison, error));
}

void compare_at_equal_loss(report::Comparison& comparison, std::size_t reference) {
  const report::Row& first = comparison.rows[reference];
  const auto is_loss = [&](const Setting& each) {
    return report::is_loss_key(each.key, first.result.scenario);
  };
  if (std::ranges::none_of(first.settings, is_loss)) return;
  std::map<std::vector<Setting>, const report::Row*> peers;
  for (const report::Row& row : comparison.rows)
    if (row.result.scenario.file == first.result.scenario.file && !is_interrupted(row))
      peers.emplace(row.settings, &row);
  for (report::Row& row : comparison.rows) {
    std::vector<Setting> wanted = first.settings;
    for (std::size_t i = 0; i < wanted.size(); ++i)
      if (is_loss(wanted[i])) wanted[i] = row.settings.at(i);
    if (const auto peer = peers.find(wanted);
        peer != peers.end() && peer->second != &row && !is_interrupted(row))
      row.at_equal_loss = standing_of(row, *peer->second, error_of_row(comparison));
  }
}

// A winner beats each row before it, and no row after it beats the winner. So one pass finds the only
// candidate.
void mark_winner(report::Comparison& comparison) {
  std::vector<report::Row>& rows = comparison.rows;
  if (rows.size() < 2 || std::ranges::any_of(rows, is_interrupted)) return;
  const auto beats = [&](const report::Row& one, const report::Row& other) {
    return &one == &other ||
           standing_of(one, other, error_of_row(comparison)).is == report::Standing::Is::better;
  };
  report::Row* best = &rows.front();
  for (report::Row& row : rows)
    if (beats(row, *best)) best = &row;
  best->winner = std::ranges::all_of(rows, [&](const report::Row& row) { return beats(*best, row); });
}

Undecided find_undecided(const report::Comparison& comparison) {
  const auto reference = std::ranges::find_if(comparison.rows, &report::Row::reference);
  Undecided open;
  for (const report::Row& row : comparison.rows) {
    if (!row.standing || row.standing->is == report::Standing::Is::worse) continue;
    const metrics::Outcome& outcome = row.result.outcome;
    const std::uint32_t before = reference->result.outcome.runs;
    const double error = error_of_row(comparison) / static_cast<double>(regression::parts_of_error(
                                                        comparable_figures(*reference, row), outcome));
    if (outcome.runs < regression::least_runs(error))
      open.runs = std::max(open.runs, regression::least_runs(error));
    for (const regression::Change& change : row.standing->changes) {
      if (change.reason == regression::Reason::inexact)
        open.obstacle = verdict::why_unsure(row.result.scenario, outcome);
      open.runs = std::max(open.runs, change.evidence.runs_to_decide);
    }
    open.visible_share =
        std::max(open.visible_share, regression::visible_share(outcome, before, before, outcome.runs, error));
  }
  return open;
}

bool needs_more_runs(const report::Comparison& comparison, const report::Row& row,
                     const report::Row& reference) {
  if (!row.standing || row.standing->is == report::Standing::Is::worse) return false;
  if (std::ranges::any_of(row.standing->changes, &regression::Change::wants_more_runs)) return true;
  return !comparison.has_gate && row.standing->is == report::Standing::Is::alike &&
         std::ranges::any_of(changes_between(row, reference, error_of_row(comparison)),
                             &regression::Change::wants_more_runs);
}

}  // namespace hearsay::compare
