#include "compare/relative_result.hpp"

#include <algorithm>
#include <map>

#include "checks/finding_kinds.hpp"
#include "regression/decide.hpp"
#include "regression/scenario_keys.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::compare {
namespace {

regression::Samples samples_of_row(const report::VariantResult& row) {
  return regression::samples_of(row.result.scenario, row.result.outcome);
}

std::vector<regression::Change> changes_between(const report::VariantResult& one,
                                                const report::VariantResult& other, double error) {
  const regression::Samples before = samples_of_row(one);
  const report::Result& now = other.result;
  return regression::compare(
      before, {now.scenario, now.outcome, now.evaluation},
      {.error = error / static_cast<double>(regression::parts_of_error(before, now.outcome)),
       .old_keys = regression::rules_of(one.result.scenario),
       .has_other_method = one.method != other.method || one.has_signatures != other.has_signatures});
}

/// Divides `error`, the command's probability of reporting a false regression, among the rows. For built-in
/// nodes it is also divided among the stages (batches of runs) after which a row is tested.
double error_of_row(const report::ComparisonResult& comparison, double error = regression::kFalseAlarm) {
  const std::size_t rows = comparison.rows.size();
  return error /
         static_cast<double>((report::has_builds(comparison) ? (rows + 1) / 2 : rows - 1) *
                             (comparison.rows.front().result.outcome.programs ? 1 : comparison.stages));
}

double unchecked_share(const report::VariantResult& row) {
  const auto unchecked = static_cast<double>(report::unchecked_writes(row.result.outcome));
  return unchecked / std::max(unchecked + static_cast<double>(row.result.outcome.versions.size()), 1.0);
}

/// Whether the metric may improve merely because more writes go unchecked.
bool depends_on_writes(const regression::Change& change) {
  return change.spec != nullptr ? change.spec->is_loss || change.spec->name == checks::kDataRecovery
                                : change.kind != regression::Kind::messages;
}

report::RelativeResult relative_result_of(const report::VariantResult& row,
                                          const report::VariantResult& reference, double error) {
  report::RelativeResult relative = {changes_between(reference, row, error)};
  const std::string worse = regression::first_worse_in(relative.changes);
  const bool is_no_worse = std::ranges::none_of(relative.changes, regression::may_be_worse);
  const bool costs_only_traffic = std::ranges::all_of(relative.changes, [](const regression::Change& each) {
    return each.is_any_traffic() || !regression::may_be_worse(each);
  });
  std::vector<regression::Change> reversed;
  if (costs_only_traffic) reversed = changes_between(row, reference, error);
  if (unchecked_share(row) > unchecked_share(reference)) std::erase_if(reversed, depends_on_writes);
  // Less traffic is no gain under different faults or another network, since nodes that lose contact also
  // send less.
  if (!regression::have_same_faults_and_network(row.result.scenario, reference.result.scenario))
    std::erase_if(reversed, [](const regression::Change& each) { return each.is_any_traffic(); });
  const std::string better = regression::first_better_in(std::move(reversed));
  if (!worse.empty()) relative.is = report::RelativeResult::Status::worse;
  if (is_no_worse && !better.empty()) relative.is = report::RelativeResult::Status::better;
  relative.in = is_no_worse ? better : worse;
  if (!worse.empty()) relative.gain = better;
  return relative;
}

/// Returns the runs needed to decide a row, or 0 if more runs would decide nothing. One worse metric decides
/// a row, so the clearest regression sets the number.
std::uint64_t runs_to_decide(const std::vector<regression::Change>& changes) {
  std::uint64_t at_most = 0;
  std::optional<std::uint64_t> enough;
  for (const regression::Change& change : changes) {
    const regression::TestStatistics& statistics = change.statistics;
    at_most = std::max(at_most, statistics.runs_to_decide);
    if (statistics.runs_to_prove > 0 && change.wants_more_runs())
      enough = std::min(enough.value_or(statistics.runs_to_prove), statistics.runs_to_prove);
  }
  return std::min(at_most, enough.value_or(at_most));
}

bool is_interrupted(const report::VariantResult& row) { return row.result.outcome.interrupted; }

}  // namespace

void set_against(report::ComparisonResult& comparison, std::size_t reference, double error) {
  std::vector<report::VariantResult>& rows = comparison.rows;
  for (report::VariantResult& row : rows)
    row.reference = report::has_builds(comparison) ? report::build_in(row.settings) == report::kOldBuild
                                                   : &row == &rows[reference];
  for (report::VariantResult& row : rows)
    if (const report::VariantResult* const other = report::reference_for(comparison, row);
        !row.reference && other != nullptr && !is_interrupted(*other) && !is_interrupted(row))
      row.relative = relative_result_of(row, *other, error_of_row(comparison, error));
}

void compare_at_equal_loss(report::ComparisonResult& comparison, std::size_t reference) {
  const report::VariantResult& first = comparison.rows[reference];
  const auto is_loss = [&](const Setting& each) {
    return report::is_loss_key(each.key, first.result.scenario);
  };
  if (report::has_builds(comparison) || std::ranges::none_of(first.settings, is_loss)) return;
  std::map<std::vector<Setting>, const report::VariantResult*> peers;
  for (const report::VariantResult& row : comparison.rows)
    if (row.result.scenario.file == first.result.scenario.file && !is_interrupted(row))
      peers.emplace(row.settings, &row);
  for (report::VariantResult& row : comparison.rows) {
    std::vector<Setting> wanted = first.settings;
    for (std::size_t i = 0; i < wanted.size(); ++i)
      if (is_loss(wanted[i])) wanted[i] = row.settings.at(i);
    if (const auto peer = peers.find(wanted);
        peer != peers.end() && peer->second != &row && !is_interrupted(row))
      row.at_equal_loss = relative_result_of(row, *peer->second, error_of_row(comparison));
  }
}

// A winner beats each row before it, and no later row beats the winner. So one pass finds the only candidate.
void mark_winner(report::ComparisonResult& comparison) {
  std::vector<report::VariantResult>& rows = comparison.rows;
  if (rows.size() < 2 || std::ranges::any_of(rows, is_interrupted)) return;
  const auto beats = [&](const report::VariantResult& one, const report::VariantResult& other) {
    return &one == &other || relative_result_of(one, other, error_of_row(comparison)).is ==
                                 report::RelativeResult::Status::better;
  };
  report::VariantResult* best = &rows.front();
  for (report::VariantResult& row : rows)
    if (beats(row, *best)) best = &row;
  best->winner =
      std::ranges::all_of(rows, [&](const report::VariantResult& row) { return beats(*best, row); });
}

OpenComparisons find_undecided(const report::ComparisonResult& comparison) {
  OpenComparisons open;
  for (const report::VariantResult& row : comparison.rows) {
    if (!row.relative || row.relative->is == report::RelativeResult::Status::worse) continue;
    const metrics::Outcome& outcome = row.result.outcome;
    const report::VariantResult* const reference = report::reference_for(comparison, row);
    const std::uint32_t before = reference->result.outcome.runs;
    const double error = error_of_row(comparison) /
                         static_cast<double>(regression::parts_of_error(samples_of_row(*reference), outcome));
    if (outcome.runs < regression::min_runs(error))
      open.runs = std::max(open.runs, regression::min_runs(error));
    open.runs = std::max(open.runs, runs_to_decide(row.relative->changes));
    if (std::ranges::contains(row.relative->changes, regression::Reason::inexact,
                              &regression::Change::reason))
      open.obstacle = verdict::why_unsure(row.result.scenario, outcome);
    open.visible_share =
        std::max(open.visible_share, regression::visible_share(outcome, before, before, outcome.runs, error));
  }
  return open;
}

bool needs_more_runs(const report::ComparisonResult& comparison, const report::VariantResult& row,
                     const report::VariantResult& reference) {
  if (!row.relative || row.relative->is == report::RelativeResult::Status::worse) return false;
  if (std::ranges::any_of(row.relative->changes, &regression::Change::wants_more_runs)) return true;
  return !comparison.has_gate && row.relative->is == report::RelativeResult::Status::alike &&
         std::ranges::any_of(changes_between(row, reference, error_of_row(comparison)),
                             &regression::Change::wants_more_runs);
}

}  // namespace hearsay::compare
