#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

#include "base/shown.hpp"
#include "results/report/comparison.hpp"
#include "results/report/comparison_cells.hpp"
#include "results/report/markdown.hpp"
#include "results/report/table.hpp"
#include "results/verdict/rates.hpp"
#include "results/verdict/unchecked.hpp"

namespace hearsay::report {
namespace {

constexpr std::size_t kPlotSteps = 24;

/// A row's rate on a scale from 0 to 100 %, with its interval and what theory predicts.
std::string plot(const Row& row, std::size_t steps) {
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

/// In how many runs no expectation on single runs fails. Expectations on rates do not count.
std::uint64_t good_runs(const Result& result) {
  std::set<std::size_t> bad;
  for (std::size_t i = 0; i < result.scenario.expectations.size(); ++i) {
    const auto held =
        verdict::runs_that_hold(result.scenario, i, result.outcome, verdict::Verdict::inconclusive);
    for (std::size_t run = 0; held && run < held->size(); ++run)
      if ((*held)[run] == 0) bad.insert(run);
  }
  return result.outcome.runs - bad.size();
}

std::string in_colour(const Row& row, const std::string& text, const TextStyle& style) {
  if (!row.standing || row.standing->is == Standing::Is::alike) return text;
  return coloured(row.standing->is == Standing::Is::better ? verdict::Verdict::pass : verdict::Verdict::fail,
                  text, style);
}

std::string with_plot(const Comparison& comparison, const LossLegend& loss, const TextStyle& style,
                      std::size_t steps) {
  std::vector<Table::Column> all = columns(comparison, loss);
  const bool any_bad = std::ranges::any_of(
      comparison.rows, [](const Row& row) { return good_runs(row.result) < row.result.outcome.runs; });
  if (any_bad) all.insert(all.end() - 1, {"passing runs", Align::right});
  if (has_versions(comparison))
    all.insert(all.end() - 1, {fmt::format("0%{:>{}}", "100%", steps - 1), Align::left,
                               figures_in(comparison).empty() ? 3 : 7});
  Table table(all);
  for (const Row& row : comparison.rows) {
    std::vector<std::string> line = cells(comparison, loss, row);
    line.back() = in_colour(row, line.back(), style);
    if (any_bad)
      line.insert(line.end() - 1, fmt::format("{}/{}", good_runs(row.result), row.result.outcome.runs));
    if (has_versions(comparison)) line.insert(line.end() - 1, plot(row, steps));
    table.add(std::move(line));
  }
  const std::string text = table.text("", style.width);
  const bool has_rules = style.has_details || !comparison.advice.empty();
  return '\n' + text + '\n' + loss.text(style) +
         (any_bad ? "A passing run breaks no expectation; those on rates do not count.\n" : "") +
         (has_rules ? legend(text.find("  interval") != std::string::npos) : "") +
         (has_rules && !figures_in(comparison).empty() ? legend_of_servers() : "") +
         (!figures_in(comparison).empty()
              ? "Times of servers are the longest of all runs. Packets, bytes and connections are\nthe mean "
                "of a run under load; other counts are the sum of all runs.\n"
              : "");
}

}  // namespace

std::string to_text(const Comparison& comparison, const TextStyle& style) {
  const LossLegend loss = loss_legend(comparison);
  std::string text;
  for (std::size_t part = 1; part <= 3 && text.find("●") == std::string::npos; ++part)
    text = with_plot(comparison, loss, style, kPlotSteps / part);
  verdict::Unchecked unchecked;
  for (const Row& row : comparison.rows) unchecked.add(row.result.scenario);
  std::string note = unchecked.reasons.empty() ? "" : wrapped(unchecked.text(), 0, style.width) + '\n';
  if (const std::string lag = note_on_lag(comparison); !lag.empty())
    note += wrapped(lag, 0, style.width) + '\n';
  if (!comparison.advice.empty()) note += comparison.advice + '\n';
  return text + note;
}

std::string counts_in_words(const Comparison& comparison) {
  const auto count = [&](Standing::Is is) {
    return std::ranges::count_if(comparison.rows,
                                 [is](const Row& row) { return row.standing && row.standing->is == is; });
  };
  std::string text = shown_count(comparison.rows.size(), "row");
  const auto runs_of = [](const Row& row) { return row.result.outcome.runs; };
  if (!comparison.rows.empty()) {
    const auto [least, most] = std::ranges::minmax(comparison.rows | std::views::transform(runs_of));
    text += fmt::format(" of {}{} each", least == most ? "" : fmt::format("{} to ", least),
                        shown_count(most, "run"));
  }
  if (const auto reference = std::ranges::find_if(comparison.rows, &Row::reference);
      reference != comparison.rows.end())
    text += fmt::format(". Compared with row {}: {} worse, {} better, {} undecided",
                        reference - comparison.rows.begin() + 1, count(Standing::Is::worse),
                        count(Standing::Is::better), count(Standing::Is::alike));
  return text;
}

std::string to_markdown(const Comparison& comparison) {
  const LossLegend loss = loss_legend(comparison);
  Table table(columns(comparison, loss));
  for (const Row& row : comparison.rows) table.add(cells(comparison, loss, row));
  std::string text = table.markdown() + '\n' + legend() + loss.markdown();
  for (const std::string& note : {note_on_lag(comparison), comparison.advice})
    if (!note.empty()) text += '\n' + markdown_text(note) + '\n';
  text += to_markdown(Results{{}, comparison.missing});
  return text;
}

}  // namespace hearsay::report
