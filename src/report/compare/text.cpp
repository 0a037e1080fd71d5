#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

#include "base/formatting.hpp"
#include "base/units.hpp"
#include "regression/samples.hpp"
#include "report/compare/bounds.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/columns.hpp"
#include "report/compare/comparison.hpp"
#include "report/layout.hpp"
#include "report/markdown.hpp"
#include "report/notes_text.hpp"
#include "report/run/result_tables.hpp"
#include "report/table.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

constexpr std::size_t kPlotSteps = 24;

/// Draws a row's commit rate (●) on a text scale from 0 to 100%, with its confidence interval (─) and the
/// theoretical value (○).
std::string plot(const VariantResult& row, std::size_t steps) {
  const auto step_of = [steps](double share) {
    return static_cast<std::size_t>(std::lround(share * static_cast<double>(steps)));
  };
  const verdict::CommitRate rate(row.result.outcome);
  if (!rate.value()) return "";
  const verdict::Interval interval = rate.interval();
  std::vector<std::string_view> line(steps + 1, "·");
  for (std::size_t i = step_of(interval.low); i <= step_of(interval.high); ++i) line[i] = "─";
  if (row.theory) line[step_of(*row.theory)] = "○";
  line[step_of(*rate.value())] = "●";
  return fmt::format("{}", fmt::join(line, ""));
}

std::string in_colour(const VariantResult& row, const std::string& text, const TextStyle& style) {
  if (!row.relative || row.relative->is == RelativeResult::Status::alike) return text;
  return coloured(
      row.relative->is == RelativeResult::Status::better ? verdict::Verdict::pass : verdict::Verdict::fail,
      text, style);
}

Table table_of(const std::vector<ComparisonColumn>& columns) {
  const auto heads =
      columns | std::views::transform(&ComparisonColumn::head) | std::ranges::to<std::vector>();
  Table table(heads);
  for (std::size_t row = 0; row < columns.back().cells.size(); ++row) {
    std::vector<std::string> cells;
    cells.reserve(columns.size());
    for (const ComparisonColumn& column : columns) cells.push_back(column.cells[row]);
    table.add(std::move(cells));
  }
  return table;
}

/// Returns the table with the widest plot that fits.
Table table_with_plot(const ComparisonResult& comparison, std::vector<ComparisonColumn> columns,
                      const TextStyle& style) {
  for (std::size_t i = 0; i < comparison.rows.size(); ++i)
    columns.back().cells[i] = in_colour(comparison.rows[i], columns.back().cells[i], style);
  if (!has_versions(comparison)) return table_of(columns);
  const std::size_t index = columns.size() - 1;
  columns.emplace(columns.end() - 1);
  for (std::size_t part = 1;; ++part) {
    const std::size_t steps = kPlotSteps / part;
    columns[index] = {
        {fmt::format("0%{:>{}}", "100%", steps - 1), Align::left, metrics_in(comparison).empty() ? 4 : 7}};
    for (const VariantResult& row : comparison.rows) columns[index].cells.push_back(plot(row, steps));
    Table table = table_of(columns);
    if (part == 3 || table.columns_within(style.width).contains(index)) return table;
  }
}

std::vector<std::string> sentences_of(const Choice& choice) {
  std::vector<std::string> all = choice.reaches;
  all.append_range(choice.sentences);
  return all;
}

/// Returns the legend's definition of the commit rate, or "" if the table has no such column.
std::string legend_of_rate(const ComparisonResult& comparison) {
  if (comparison.rows.empty() || !has_versions(comparison)) return "";
  std::set<Duration> deadlines;
  bool has_unchecked = false;
  for (const VariantResult& row : comparison.rows) {
    deadlines.insert(row.result.scenario.publish.deadline);
    has_unchecked |= unchecked_writes(row.result.outcome) > 0;
  }
  return fmt::format(
      "A {} commits if it reaches all nodes within the deadline of {}.\n{}",
      noun_for_versions(comparison.rows.front().result.scenario),
      fmt::join(deadlines | std::views::transform(format_duration), " or "),
      has_unchecked ? "The rate leaves out unchecked writes, which some node need not have or show.\n" : "");
}

std::string legend_of_table(const ComparisonResult& comparison, bool has_details, bool has_intervals) {
  const bool has_metrics = !metrics_in(comparison).empty();
  if (!has_details)
    return has_metrics ? "Counts are the mean of a run. --details explains the columns and the statistics.\n"
           : !comparison.advice.empty() || has_failing_runs(comparison) || is_grid_of_losses(comparison)
               ? "--details explains the columns and the statistics.\n"
               : "";
  return (has_failing_runs(comparison) ? "A passing run fails no expectation; those on rates do not count.\n"
                                       : "") +
         legend(has_intervals) +
         (is_grid_of_losses(comparison)
              ? "\"Overall\" compares a row with the reference row. \"At equal loss\" compares it\nwith the "
                "reference's other settings at the row's own loss.\n"
              : "") +
         (has_metrics ? legend_of_servers() +
                            "Counts are the mean of a run. Packets, bytes and connections count the time\n"
                            "under load, and bytes/write the time until 5 s after the last delivery.\n"
                            "Times other than latencies are the longest of all runs.\n"
                      : "");
}

}  // namespace

std::string to_text(const ComparisonResult& comparison, const WriteContext& context) {
  const TextStyle& style = context.style;
  const Notes& notes = context.conclusion.notes;
  const LossLegend loss = loss_legend(comparison);
  const Choice choice = choice_of(comparison);
  const std::string table =
      table_with_plot(comparison, columns_of(comparison, loss, choice), style).text("", style.width);
  const bool has_trade = table.contains("trade:");
  std::string answer;
  for (const std::string& sentence : sentences_of(choice)) answer += wrapped(sentence, 2, style.width) + '\n';
  return '\n' + table + '\n' + (answer.empty() ? "" : answer + '\n') +
         (notes.empty() ? "" : text_of_notes(notes, style) + '\n') + legend_of_rate(comparison) +
         loss.text(style) +
         (has_trade ? "A trade is better in that metric, but has more traffic. It counts as worse.\n" : "") +
         legend_of_table(comparison, style.has_details, table.contains("  interval")) +
         steps_for_notes(notes, style);
}

std::string counts_in_words(const ComparisonResult& comparison) {
  const auto count = [&](RelativeResult::Status is) {
    return std::ranges::count_if(
        comparison.rows, [is](const VariantResult& row) { return row.relative && row.relative->is == is; });
  };
  const auto unproven = std::ranges::count_if(
      comparison.rows, [](const VariantResult& row) { return row.relative && row.relative->looks_worse(); });
  const std::string worse =
      unproven == 0 ? fmt::format("{} worse", count(RelativeResult::Status::worse))
                    : fmt::format("{} {} worse, {} proven worse", unproven, unproven == 1 ? "looks" : "look",
                                  count(RelativeResult::Status::worse));
  std::string text = format_count(comparison.rows.size(), "row");
  const auto runs_of = [](const VariantResult& row) { return row.result.outcome.runs; };
  if (!comparison.rows.empty()) {
    const auto [min, max] = std::ranges::minmax(comparison.rows | std::views::transform(runs_of));
    text +=
        fmt::format(" of {}{} each", min == max ? "" : fmt::format("{} to ", min), format_count(max, "run"));
  }
  if (const auto reference = std::ranges::find_if(comparison.rows, &VariantResult::reference);
      reference != comparison.rows.end())
    text += fmt::format(
        ". Compared with {}: {}, {} better, {} without a clear difference",
        has_builds(comparison) ? "the old build"
                               : fmt::format("row {}", reference - comparison.rows.begin() + 1),
        worse, count(RelativeResult::Status::better), count(RelativeResult::Status::alike) - unproven);
  if (const auto failing =
          static_cast<std::uint64_t>(std::ranges::count_if(comparison.rows, fails_an_expectation));
      failing > 0)
    text +=
        fmt::format(". {} {} an expectation", format_count(failing, "row"), failing == 1 ? "fails" : "fail");
  return text;
}

std::string to_markdown(const ComparisonResult& comparison, const WriteContext& context) {
  const bool has_details = context.style.has_details;
  const LossLegend loss = loss_legend(comparison);
  const Choice choice = choice_of(comparison);
  std::vector<ComparisonColumn> columns = columns_of(comparison, loss, choice);
  if (!has_details)
    std::erase_if(columns, [](const ComparisonColumn& column) { return column.head.rank >= kRankOfDetails; });
  std::string answer;
  for (const std::string& sentence : sentences_of(choice)) answer += "- " + markdown_text(sentence) + '\n';
  std::vector<std::string> bounds;
  for (const VariantResult& row : comparison.rows)
    for (const scenario::Expectation& expectation : row.result.scenario.expectations)
      if (is_stated_bound(expectation))
        add_once(bounds, regression::text_of(expectation.that, expectation.during));
  if (!bounds.empty())
    answer =
        fmt::format("Bounds: {}.\n\n{}\n", markdown_text(fmt::format("{}", fmt::join(bounds, "; "))), answer);
  const Table table = table_of(columns);
  return markdown_of(context.conclusion) + '\n' + answer +
         table.markdown(table.columns_within(std::string::npos)) + loss.markdown() + '\n' +
         legend_of_rate(comparison) + legend_of_table(comparison, has_details, has_details);
}

}  // namespace hearsay::report
