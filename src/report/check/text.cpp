#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "report/check/change_table.hpp"
#include "report/check/what_went_wrong.hpp"
#include "report/compare/cells.hpp"
#include "report/layout.hpp"
#include "report/markdown.hpp"
#include "report/notes_text.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using verdict::Verdict;

constexpr std::string_view kLegend =
    "A change is a regression if it is statistically significant (one false alarm in 10,000 commands), and "
    "larger than allowed. More traffic is worse also beside a gain; --update accepts such a trade.";

std::string legend_of(const CheckResults& checks, const TextStyle& style) {
  if (!style.has_details) return "";
  const bool has_servers = std::ranges::any_of(checks.all, [](const CheckResult& check) {
    return scenario::has_background_traffic(check.result.scenario);
  });
  return '\n' + wrapped(kLegend, 0, style.width) + '\n' + (has_servers ? legend_of_servers() : "");
}

/// Returns the remarks that give context for the table, such as the scenario keys that have changed.
Notes remarks_on(const CheckResults& checks) {
  std::vector<NotedPart> parts;
  for (const CheckResult& check : checks.all) {
    Notes& all = parts.emplace_back(NotedPart{check.result.scenario.name, {}}).notes;
    if (!check.base_commit.empty()) all.push_back({.text = "the base is commit " + check.base_commit});
    for (const std::string& line : check.notes) all.push_back({.text = line});
    if (const metrics::Summary summary = metrics::summarize(check.result.outcome); summary.never_entered > 0)
      all.push_back(
          {.text = fmt::format("{} of {} reached no node", summary.never_entered,
                               format_count(summary.published, noun_for_versions(check.result.scenario))),
           .topic = "never entered"});
    const auto is_of_more_runs = [](const Change& each) {
      return each.status != regression::Status::same && each.kind == regression::Kind::latency &&
             each.runs_before > each.runs_now;
    };
    if (!check.result.outcome.programs && std::ranges::any_of(check.changes, is_of_more_runs))
      all.push_back({.text = "the baseline's latency percentiles come from all of its runs; the verdict "
                             "compares the same seeds"});
  }
  // The output of a failed check shows only the first remarks, so put those of failed scenarios first.
  std::ranges::stable_partition(parts, [&checks](const NotedPart& part) {
    return std::ranges::any_of(checks.all, [&part](const CheckResult& check) {
      return check.verdict == Verdict::fail && check.result.scenario.name == part.name;
    });
  });
  return merge_notes(parts);
}

/// Returns a sentence on the scenarios that passed and have no row in the table, or "" if there are none.
std::string sentence_on_unchanged(const CheckResults& checks) {
  std::set<const CheckResult*> shown;
  for (const ChangeRow& row : change_rows(checks, false)) {
    shown.insert(row.check);
    shown.insert_range(row.others);
  }
  std::vector<const CheckResult*> rest;
  std::uint64_t runs = 0;
  for (const CheckResult& check : checks.all)
    if (check.verdict == Verdict::pass && !check.changes.empty() && !shown.contains(&check))
      runs += rest.emplace_back(&check)->result.outcome.runs;
  if (rest.empty()) return "";
  const bool agree = std::ranges::all_of(rest, &CheckResult::pairs_agree);
  return fmt::format("{}: no regression in {}{}",
                     rest.size() == 1
                         ? printable(rest.front()->result.scenario.name)
                         : format_count(rest.size(), shown.empty() ? "scenario" : "other scenario"),
                     format_count(runs, "run"),
                     agree ? " of each build. Both sent the same messages at the same times" : "");
}

/// Returns the suggested commands. If the first row is worse or undecided, the first command reproduces its
/// worst run.
std::vector<NextStep> steps_of(const CheckResults& checks, const std::vector<ChangeRow>& rows) {
  std::vector<NextStep> steps = checks.steps;
  if (!rows.empty() && rows.front().change->status >= regression::Status::undecided)
    steps.insert(steps.begin(), {"Worst run", command_for(*rows.front().change, rows.front().check->show)});
  return steps;
}

Notes notes_beside_table(const Conclusion& conclusion) {
  Notes notes = conclusion.notes;
  std::erase_if(notes, [](const Note& note) { return note.is_in_table; });
  return notes;
}

std::ptrdiff_t lines_in(const std::string& text) { return std::ranges::count(text, '\n'); }

/// Formats as many leading `items` with `show` as fit into `lines` lines, but at least one. A last line
/// counts the omitted items.
template <typename Item>
std::string within_lines(std::vector<Item> items, std::ptrdiff_t lines, std::string_view noun,
                         const auto& show) {
  if (items.empty()) return "";
  const std::size_t all = items.size();
  if (std::ssize(items) > lines) items.erase(items.begin() + std::max<std::ptrdiff_t>(lines, 1), items.end());
  for (;; items.pop_back()) {
    std::string text = show(items);
    if (items.size() < all)
      text += fmt::format("     --details shows {}\n",
                          format_count(all - items.size(), fmt::format("more {}", noun)));
    if (items.size() == 1 || lines_in(text) <= lines) return text;
  }
}

/// Whether `hearsay check` has failed because some metric got worse.
bool has_regression(const CheckResults& checks, const std::vector<ChangeRow>& rows) {
  return !checks.is_update && std::ranges::any_of(rows, &Change::is_worse, &ChangeRow::change);
}

/// Returns the headline for a regression, which describes the first of `rows`. If some traffic fell in the
/// same scenario, the headline mentions it, since it may point to a mechanism that has stopped working.
std::string first_sentence(const CheckResults& checks, const std::vector<ChangeRow>& rows) {
  const CheckResult& check = *rows.front().check;
  const std::string text = change_of_most_scenarios(checks) + what_went_wrong(check, *rows.front().change);
  const Change* clue = nullptr;
  for (const Change& each : check.changes)
    if (each.is_any_traffic() && each.status == regression::Status::better && each.part &&
        each.part->before > 0 && (clue == nullptr || each.now / each.before < clue->now / clue->before))
      clue = &each;
  return printable(clue == nullptr ? text : text + sentence_on_traffic(*clue, check.result.scenario));
}

std::string text_of_remarks(const CheckResults& checks, std::ptrdiff_t max_lines, const TextStyle& style) {
  return within_lines(remarks_on(checks), max_lines, "remark", [&](const Notes& remarks) {
    std::string lines;
    for (const Note& each : remarks) lines += wrapped(each.sentence(), 2, style.width) + '\n';
    return lines;
  });
}

std::string text_of_steps(const CheckResults& checks, const std::vector<ChangeRow>& rows,
                          const TextStyle& style) {
  std::string steps;
  for (const NextStep& step : steps_of(checks, rows))
    steps += next_step(step.label, step.command, style) +
             (step.remark.empty() ? "" : remark_on_step(step.remark, style));
  return steps;
}

std::string line_on_unchanged(const CheckResults& checks, const TextStyle& style) {
  const std::string rest = sentence_on_unchanged(checks);
  return rest.empty() ? "" : marked_line(Verdict::pass, "✓", rest, style);
}

/// Returns a line that counts the undecided rows and the old failures that `regression_text` omits, or "" if
/// there are none.
std::string line_on_the_rest(const std::vector<ChangeRow>& rows, const Notes& notes, const TextStyle& style) {
  std::vector<std::string> parts;
  if (const auto undecided =
          std::ranges::count_if(rows | std::views::drop(1), &Change::is_undecided, &ChangeRow::change);
      undecided > 0)
    parts.push_back(format_count(static_cast<std::uint64_t>(undecided), "undecided row"));
  if (const auto old = std::ranges::count_if(notes, &Note::is_old); old > 0)
    parts.push_back(format_count(static_cast<std::uint64_t>(old), "failure") + " that the baseline had");
  if (parts.empty()) return "";
  return marked_line(Verdict::inconclusive, "?",
                     fmt::format("--details shows {}", fmt::join(parts, ", and ")), style);
}

/// Returns the short output for a regression. It fits on one screen, together with the command's heading and
/// verdict.
std::string regression_text(const CheckResults& checks, const std::vector<ChangeRow>& rows,
                            const WriteContext& context) {
  constexpr std::ptrdiff_t kScreen = 34;
  const TextStyle& style = context.style;
  std::string text = '\n' + marked_line(Verdict::fail, "✗", first_sentence(checks, rows), style) + '\n';
  text += within_lines(regression_rows(rows), kScreen / 3, "row",
                       [&](const std::vector<ChangeRow>& some) { return regression_table(some, style); });
  Notes notes = notes_beside_table(context.conclusion);
  text += line_on_the_rest(rows, notes, style) + line_on_unchanged(checks, style);
  // Drop the notes that other lines cover: failures that the baseline had too (`line_on_the_rest` counts
  // them), unfinished scenarios (the command's last lines count them), and the failure in the headline.
  std::erase_if(notes, [&](const Note& note) {
    return note.is_old || (note.level == Level::inconclusive && note.priority == 0) ||
           (note.level <= Level::inconclusive && note.topic == rows.front().change->name);
  });
  if (const std::string remarks = text_of_remarks(checks, kScreen / 7, style); !remarks.empty())
    text += '\n' + remarks;
  const std::string steps = text_of_steps(checks, rows, style);
  text += within_lines(notes, kScreen - lines_in(text + steps), "note",
                       [&](const Notes& some) { return '\n' + text_of_notes(some, style); });
  return text + '\n' + steps;
}

}  // namespace

std::string counts_in_words(const CheckResults& checks) {
  if (checks.is_update) {
    const bool is_written = checks.missing.empty() &&
                            !std::ranges::contains(checks.all, Verdict::inconclusive, &CheckResult::verdict);
    return is_written
               ? "The new baseline accepts the results of " + format_count(checks.all.size(), "scenario")
               : "The baseline was not written";
  }
  if (checks.all.size() == 1 && checks.missing.empty() && checks.all.front().verdict != Verdict::inconclusive)
    return checks.all.front().verdict == Verdict::fail ? "The scenario regressed"
                                                       : "The scenario did not regress";
  std::string text =
      fmt::format("{} of {} regressed", std::ranges::count(checks.all, Verdict::fail, &CheckResult::verdict),
                  format_count(checks.all.size() + checks.missing.size(), "scenario"));
  const auto unfinished = std::ranges::count_if(checks.all, &CheckResult::is_unfinished);
  const auto not_run = std::ranges::count(checks.missing, "", &MissingResult::why);
  if (const auto undecided =
          std::ranges::count(checks.all, Verdict::inconclusive, &CheckResult::verdict) - unfinished;
      undecided > 0)
    text += fmt::format("; {} inconclusive", undecided);
  if (unfinished + not_run > 0) text += fmt::format("; {} not finished", unfinished + not_run);
  if (std::ssize(checks.missing) > not_run)
    text += fmt::format("; {} without a result", std::ssize(checks.missing) - not_run);
  return text;
}

std::string to_text(const CheckResults& checks, const WriteContext& context) {
  const TextStyle& style = context.style;
  const std::vector<ChangeRow> rows = change_rows(checks, style.has_details);
  if (has_regression(checks, rows) && !style.has_details) return regression_text(checks, rows, context);
  std::string text = has_regression(checks, rows)
                         ? '\n' + marked_line(Verdict::fail, "✗", first_sentence(checks, rows), style)
                         : "";
  text += text_of_remarks(checks, PTRDIFF_MAX, style);
  const std::string table = (rows.empty() ? "" : change_table(rows, style, true).text("  ", style.width)) +
                            line_on_unchanged(checks, style);
  if (!table.empty()) text += '\n' + table;
  if (const Notes notes = notes_beside_table(context.conclusion); !notes.empty())
    text += '\n' + text_of_notes(notes, style);
  text += legend_of(checks, style);
  return text + (text.empty() ? "" : "\n") + text_of_steps(checks, rows, style);
}

std::string to_markdown(const CheckResults& checks, const WriteContext& context) {
  const TextStyle style = {.has_details = context.style.has_details};
  const std::vector<ChangeRow> rows = change_rows(checks, style.has_details);
  std::string text = markdown_of(Conclusion{context.conclusion.verdict, context.conclusion.counts});
  if (has_regression(checks, rows)) text += "\n✗ " + markdown_text(first_sentence(checks, rows)) + ".\n";
  if (!rows.empty()) text += '\n' + change_table(rows, style, false).markdown();
  if (const std::string rest = sentence_on_unchanged(checks); !rest.empty())
    text += "\n✓ " + markdown_text(rest) + ".\n";
  for (const Note& remark : remarks_on(checks)) text += '\n' + markdown_text(remark.sentence()) + '\n';
  text += markdown_of_notes(notes_beside_table(context.conclusion));
  for (const NextStep& step : steps_of(checks, rows))
    text += fmt::format("\n**{}**{}\n{}", step.label,
                        step.remark.empty() ? "" : ". " + markdown_text(step.remark),
                        markdown_code(step.command));
  return text + legend_of(checks, style);
}

}  // namespace hearsay::report
