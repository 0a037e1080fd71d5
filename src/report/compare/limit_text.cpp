#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ranges>
#include <tuple>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "report/compare/cells.hpp"
#include "report/compare/limit.hpp"
#include "report/notes_text.hpp"
#include "report/table.hpp"

namespace hearsay::report {
namespace {

std::string_view finding(verdict::Verdict verdict) {
  return word_for(verdict, "holds", "fails", "inconclusive");
}

std::string in_table(const LimitRow& row) {
  const bool seems = !row.sure && row.verdict != verdict::Verdict::inconclusive;
  return std::string(finding(row.verdict)) + (seems ? ", it seems" : "");
}

std::string rate(const LimitRow& row) {
  if (row.versions == 0) return "-";
  const double share = static_cast<double>(row.committed) / static_cast<double>(row.versions);
  return rounded_share(share);
}

/// Returns the measured loss as a suffix, such as " (measured: 57.5% of messages)". Returns "" if it is close
/// to the row's configured value.
std::string measured_beside(const LimitResult& limit, const LimitRow& row) {
  const double set = number_of(row.value).value_or(0);
  const auto is_as_set = [&](const LossName& name) {
    return name.unit != metrics::LossUnit::requests &&
           std::abs(loss_rate(row.losses, name).value_or(set) - set) <= std::min(0.01, set / 10);
  };
  const std::string measured = loss_in_words(row.losses, limit.loss.units);
  if (!limit.varies_loss || measured.empty() || std::ranges::all_of(limit.loss.units, is_as_set)) return "";
  return fmt::format(" (measured: {})", measured);
}

/// Returns the columns of the value and of the measured loss, followed by `others`.
std::vector<Table::Column> limit_columns(const LimitResult& limit, const std::vector<Table::Column>& others) {
  std::vector<Table::Column> all = {{short_key(limit.key), Align::right}};
  for (const LossName& unit : limit.loss.units) all.push_back({std::string(unit.header), Align::right});
  all.append_range(others);
  return all;
}

std::vector<std::string> limit_cells(const LimitResult& limit, const LimitRow& row,
                                     const std::vector<std::string>& others) {
  std::vector<std::string> all = {row.value};
  for (const LossName& unit : limit.loss.units) all.push_back(loss_cell(row.losses, unit));
  all.append_range(others);
  return all;
}

/// Describes an interval of values, such as "up to a loss of 41%", "from 3s to 5s" or "from 7s on". The key
/// is named only if `first_time` is set.
std::string where(const LimitResult& limit, const std::vector<LimitRow>& rows,
                  const verdict::VerdictInterval& interval, bool first_time) {
  const auto value = [&](std::size_t i, bool with_key) {
    return (with_key ? named(limit.key, rows[i].value) : rows[i].value) + measured_beside(limit, rows[i]);
  };
  if (interval.first == 0) return "up to " + value(interval.last, first_time);
  const std::string from = value(interval.first, first_time);
  if (interval.last + 1 == rows.size()) return "from " + from + " on";
  if (interval.first == interval.last) return "at " + from;
  return "from " + from + " to " + value(interval.last, false);
}

/// Describes the verdicts over all values, such as "holds up to a loss of 41%, and fails from 44% on".
std::string course(const LimitResult& limit, const std::vector<LimitRow>& rows) {
  const std::vector<verdict::VerdictInterval> all = verdict_intervals(rows).all;
  if (all.empty())
    return "is inconclusive at every value that was tried: it needs more runs than the search makes";
  const verdict::VerdictInterval& first = all.front();
  if (first.first == 0 && first.last + 1 == rows.size())
    return fmt::format("{} at every value that was tried, from {} to {}", finding(first.verdict),
                       rows.front().value + measured_beside(limit, rows.front()),
                       rows.back().value + measured_beside(limit, rows.back()));
  std::string text;
  for (const verdict::VerdictInterval& interval : all) {
    if (!text.empty()) text += &interval == &all.back() ? ", and " : ", ";
    text += fmt::format("{} {}", finding(interval.verdict), where(limit, rows, interval, text.empty()));
  }
  return text;
}

/// Returns the opening words of `answer`, which name what was not varied: `Among 50 nodes, with the fault
/// "wifi", `.
std::string circumstances(const LimitResult& limit) {
  std::string text =
      limit.key == "cluster.nodes" ? "" : fmt::format("Among {}, ", format_count(limit.nodes, "node"));
  if (!limit.beside.empty())
    text += fmt::format("{} the fault{} {}, ", text.empty() ? "With" : "with",
                        limit.beside.size() == 1 ? "" : "s", fmt::join(limit.beside, " and "));
  return text;
}

/// Returns the remarks for a condition that must hold in each run, rather than on a rate. No number of runs
/// proves that it never fails, so the remarks say for how many runs and how long it held.
std::string remarks_on_runs(const LimitResult& limit) {
  std::string text =
      verdict_intervals(limit.rows).all.size() > 2 ? " There is no single breaking point." : "";
  const LimitRow* best = nullptr;
  for (const LimitRow& row : limit.rows)
    if (row.verdict == verdict::Verdict::pass && (best == nullptr || row.runs > best->runs)) best = &row;
  if (const std::optional<BreakingPoint> found = breaking(limit.rows))
    best = &*std::ranges::find(limit.rows, found->holds, &LimitRow::value);
  if (best == nullptr) return text;
  return text + fmt::format(" At {} it held in {}, over {} in all; a longer time may show more.", best->value,
                            format_count(best->held, "run"), rounded_duration(best->watched));
}

std::string table_of_runs(const LimitResult& limit, const TextStyle& style) {
  Table table(limit_columns(
      limit, {{"runs", Align::right}, {"held in", Align::right}, {"time", Align::right}, {"", Align::left}}));
  for (const LimitRow& row : limit.rows)
    table.add(limit_cells(limit, row,
                          {fmt::to_string(row.runs), fmt::to_string(row.held), rounded_duration(row.watched),
                           coloured(row.verdict, std::string(finding(row.verdict)), style)}));
  return table.text("", style.width);
}

/// Returns the sentences that qualify the answer, for example on inconclusive values.
std::string remarks(const LimitResult& limit) {
  if (limit.of_runs) return remarks_on_runs(limit);
  const auto [all, unknown] = verdict_intervals(limit.rows);
  std::string text;
  if (all.size() > 2) text += " There is no single breaking point: the rate does not fall or rise steadily.";
  std::vector<std::string> values;
  values.reserve(unknown.size());
  for (const std::size_t i : unknown) values.push_back(limit.rows[i].value);
  if (!all.empty() && !values.empty())
    text += fmt::format(" At {} it is inconclusive: it needs more runs than the search makes.",
                        fmt::join(values, ", "));
  values.clear();
  for (const LimitRow& row : limit.rows)
    if (!row.sure && row.verdict != verdict::Verdict::inconclusive) values.push_back(row.value);
  if (!values.empty())
    text += fmt::format(" At {} this is likely, but not statistically significant.", fmt::join(values, ", "));
  std::uint64_t versions = 0;
  std::uint64_t never_entered = 0;
  for (const LimitRow& row : limit.rows) {
    versions += row.versions;
    never_entered += row.never_entered;
  }
  if (never_entered > 0) text += fmt::format(" {} of {} versions reached no node.", never_entered, versions);
  return text;
}

/// Whether repeating the search with a fanout greater by one (`limit.next`) gained nothing: the condition
/// holds at no harsher value than before.
bool next_fanout_is_no_better(const LimitResult& limit) {
  const auto now = breaking(limit.rows);
  const auto next = breaking(limit.next->rows);
  if (!now || !next) return false;
  const auto [held, failed, holds] =
      std::tuple(number_of(now->holds), number_of(now->fails), number_of(next->holds));
  if (!held || !failed || !holds) return false;
  return *held < *failed ? *holds <= *held : *holds >= *held;
}

}  // namespace

std::string time_limit_of(const LimitResult& limit) {
  if (!limit.goal || limit.goal->within == kNever - 1) return "";
  return limit.goal->less_than ? "in less than " + format_duration(limit.goal->within + 1)
                               : "within " + format_duration(limit.goal->within);
}

std::string describe_next_fanout(const LimitResult& limit) {
  if (!limit.next) return "";
  if (next_fanout_is_no_better(limit))
    return fmt::format("Fanout {} does not help. `hearsay explain` looks for what does.", limit.next->fanout);
  const double more = 100 * (limit.next->messages - 1);
  return fmt::format("With fanout {} it {}, for {:.0f}% {} messages.", limit.next->fanout,
                     course(limit, limit.next->rows), std::abs(more), more < 0 ? "fewer" : "more");
}

std::string answer(const LimitResult& limit) {
  if (limit.interrupted) return "The search was interrupted.";
  return fmt::format("{}{} {}.{}", circumstances(limit), printable(limit.until), course(limit, limit.rows),
                     remarks(limit));
}

verdict::Stretches verdict_intervals(const std::vector<LimitRow>& rows) {
  const auto verdicts = rows | std::views::transform(&LimitRow::verdict) | std::ranges::to<std::vector>();
  return verdict::verdict_intervals(verdicts);
}

std::optional<BreakingPoint> breaking(const std::vector<LimitRow>& rows) {
  const std::vector<verdict::VerdictInterval> all = verdict_intervals(rows).all;
  if (all.size() != 2) return {};
  const std::string& before = rows[all.front().last].value;
  const std::string& after = rows[all.back().first].value;
  return all.front().verdict == verdict::Verdict::pass ? BreakingPoint{before, after}
                                                       : BreakingPoint{after, before};
}

std::string to_text(const LimitResult& limit, const WriteContext& context) {
  const TextStyle& style = context.style;
  const std::string notes = text_of_notes(context.conclusion.notes, style);
  const auto paragraph = [&](std::string_view text) {
    return text.empty() ? "" : wrapped(text, 0, style.width) + "\n";
  };
  const std::string on_loss = limit.loss.text(style);
  if (limit.of_runs) return table_of_runs(limit, style) + on_loss + "\n" + paragraph(answer(limit)) + notes;
  const bool all_entered =
      std::ranges::all_of(limit.rows, [](const LimitRow& row) { return row.never_entered == 0; });
  const std::string time = time_limit_of(limit);
  std::vector<Table::Column> columns = {
      {"runs", Align::right},
      {time.empty() ? "committed" : "committed " + time, Align::right, time.empty() ? 1 : 0},
      {"rate", Align::right}};
  if (!all_entered) columns.push_back({"reached no node", Align::right});
  columns.push_back({"", Align::left});
  Table table(limit_columns(limit, columns));
  for (const LimitRow& row : limit.rows) {
    std::vector<std::string> cells = {fmt::to_string(row.runs),
                                      fmt::format("{}/{}", row.committed, row.versions), rate(row)};
    if (!all_entered) cells.push_back(fmt::to_string(row.never_entered));
    cells.push_back(coloured(row.verdict, in_table(row), style));
    table.add(limit_cells(limit, row, cells));
  }

  return table.text("", style.width) + on_loss + "\n" + paragraph(answer(limit)) +
         paragraph(describe_next_fanout(limit)) + notes;
}

}  // namespace hearsay::report
