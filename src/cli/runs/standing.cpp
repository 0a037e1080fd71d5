#include "cli/runs/standing.hpp"

#include <algorithm>
#include <string>

#include "questions/changes.hpp"
#include "results/verdict/comparable.hpp"

namespace hearsay::cli {
namespace {

/// The subject of the first change for the worse; empty: there is none.
std::string worse_in(const std::vector<verdict::Change>& changes) {
  const auto worse = std::ranges::find_if(changes, &verdict::Change::worse);
  return worse == changes.end() ? "" : worse->subject;
}

/// A row is not praised for its latency while it seems to lose more.
bool may_be_worse(const verdict::Change& change) {
  const bool falls = change.of == verdict::Change::Of::share && change.interval && change.interval->high < 0;
  return change.worse || change.unsure || falls;
}

std::vector<verdict::Change> changes_between(const report::Row& one, const report::Row& other, double error) {
  verdict::Figures before = verdict::figures_of(one.result.scenario, one.result.outcome);
  if (one.method != other.method) {
    const report::Row& older = one.method < other.method ? one : other;
    const scenario::Scenario& scenario = older.result.scenario;
    const bool loses = measure::summarize(older.result.outcome).lost > 0;
    verdict::keep_comparable(before, {older.method, !scenario.programs.command.empty(),
                                      questions::kills_nodes(questions::rules_of(scenario)), loses});
  }
  return questions::changes_since(before, questions::rules_of(one.result.scenario), other.result,
                                  error / static_cast<double>(verdict::count_changes(before)));
}

/// The subject of the first change for the better: it would be worse in the other direction. Fewer
/// expectations are not an improvement, and a crash that does not come again may only be rare.
std::string better_in(const report::Row& one, const report::Row& other, double error) {
  std::vector<verdict::Change> changes = changes_between(other, one, error);
  std::erase_if(changes, [](const auto& change) {
    return change.of == verdict::Change::Of::expectation || change.of == verdict::Change::Of::signature;
  });
  return worse_in(changes);
}

/// How a row stands against `reference`. `rows`: how many rows the command has.
report::Standing standing_of(const report::Row& row, const report::Row& reference, std::size_t rows) {
  const double error = verdict::kFalseAlarm / static_cast<double>(rows - 1);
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

void set_against(std::vector<report::Row>& rows, std::size_t reference) {
  rows[reference].reference = true;
  for (report::Row& row : rows)
    if (!row.reference && !is_interrupted(rows[reference]) && !is_interrupted(row))
      row.standing = standing_of(row, rows[reference], rows.size());
}

// A winner beats each row before it, and no row after it beats the winner. So one pass finds the only
// candidate.
void mark_winner(std::vector<report::Row>& rows) {
  if (rows.size() < 2 || std::ranges::any_of(rows, is_interrupted)) return;
  const auto beats = [&](const report::Row& one, const report::Row& other) {
    return &one == &other || standing_of(one, other, rows.size()).is == report::Standing::Is::better;
  };
  report::Row* best = &rows.front();
  for (report::Row& row : rows)
    if (beats(row, *best)) best = &row;
  best->winner = std::ranges::all_of(rows, [&](const report::Row& row) { return beats(*best, row); });
}

}  // namespace hearsay::cli
