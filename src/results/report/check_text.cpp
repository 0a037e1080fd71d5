#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <tuple>
#include <utility>

#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/regression/samples.hpp"
#include "results/report/check.hpp"
#include "results/report/comparison_cells.hpp"
#include "results/report/layout.hpp"
#include "results/report/markdown.hpp"
#include "results/report/notes_text.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using verdict::Verdict;

constexpr std::string_view kLegend =
    "A change is a regression if it is statistically significant (one false alarm in 10,000 commands), and "
    "larger than allowed. A gain in commits or latency justifies up to three times the traffic.";

/// How much worse it may get. Only a row that is worse, or may be, shows that.
std::string allowance_of(const Change& change) {
  using regression::Kind;
  if (change.status < regression::Status::undecided || change.kind == Kind::signature || !change.has_values())
    return "";
  if (change.kind == Kind::rate || change.kind == Kind::bound)
    return fmt::format("-{:g} pt", 100 * regression::kShareThatMatters);
  return fmt::format("{:+.0f}%", 100 * ((change.kind == Kind::messages ? regression::kMessagesThatMatter
                                                                       : regression::kLatencyThatMatters) -
                                        1));
}

std::string remark_on(const Change& change, const TextStyle& style) {
  const std::string_view word = change.status == regression::Status::same ? "" : to_string(change.status);
  return change.status < regression::Status::undecided
             ? std::string(word)
             : coloured(change.is_worse() ? Verdict::fail : Verdict::inconclusive, word, style);
}

std::vector<Change> shown_changes(const Check& check, const TextStyle& style) {
  std::vector<Change> all = check.changes;
  std::erase_if(all, [&](const Change& each) {
    return !style.has_details && (each.status == regression::Status::same || !each.has_values() ||
                                  each.reason == regression::Reason::counted_as_packets);
  });
  return all;
}

Table table_of(const std::vector<Change>& changes, const TextStyle& style) {
  Table table({{"", Align::left},
               {"baseline", Align::right},
               {"now", Align::right},
               {"change", Align::right, 1},
               {"allowed", Align::right, 2},
               {"", Align::left}});
  for (const Change& change : changes)
    table.add({printable(plain_name(change)), shown_value(change, change.before),
               shown_value(change, change.now), size_of(change), allowance_of(change),
               remark_on(change, style)});
  return table;
}

/// The tables of many scenarios would not fit on a screen. The notes have each worse metric, with both
/// values.
bool is_brief(const Checks& checks, const TextStyle& style) {
  constexpr std::size_t kMostTables = 4;
  return checks.all.size() > kMostTables && !style.has_details;
}

/// The rules have decided something if a metric looks worse, but not significantly.
std::string legend_of(const Checks& checks, const TextStyle& style) {
  const auto is_in_doubt = [](const Check& check) {
    return check.verdict == Verdict::inconclusive &&
           std::ranges::any_of(check.changes, &Change::is_undecided);
  };
  if (is_brief(checks, style) || (!style.has_details && std::ranges::none_of(checks.all, is_in_doubt)))
    return "";
  const bool has_servers = std::ranges::any_of(
      checks.all, [](const Check& check) { return scenario::never_rests(check.result.scenario); });
  return '\n' + wrapped(kLegend, 0, style.width) + '\n' + (has_servers ? legend_of_servers() : "");
}

std::vector<std::string> remarks_on_table(const Check& check, const TextStyle& style) {
  std::vector<std::string> all;
  all.reserve(check.told.size());
  for (const std::string& line : check.told) all.push_back(printable(line));
  for (const measure::Evidence& fault : check.result.outcome.faults)
    if (const std::string note = note_on_requests(fault, check.result.scenario); !note.empty())
      all.push_back(printable(note));
  const measure::Summary summary = measure::summarize(check.result.outcome);
  if (summary.never_entered > 0)
    all.push_back(fmt::format("{} of {} versions reached no node", summary.never_entered, summary.published));
  if (!check.result.outcome.programs &&
      std::ranges::any_of(shown_changes(check, style), [](const Change& each) {
        return each.kind == regression::Kind::latency && each.runs_before > each.runs_now;
      }))
    all.emplace_back(
        "the baseline's latency percentiles come from all of its runs; the verdict compares the same seeds");

  return all;
}

/// Returns the remarks that each of many scenarios has. They are shown once.
std::vector<std::string> common_remarks(const Checks& checks, const TextStyle& style) {
  if (!is_brief(checks, style)) return {};
  std::vector<std::string> all = remarks_on_table(checks.all.front(), style);
  for (const Check& check : checks.all)
    std::erase_if(all, [own = remarks_on_table(check, style)](const std::string& each) {
      return std::ranges::count(own, each) == 0;
    });
  return all;
}

std::string headline_of(const Check& check) {
  return fmt::format("{}: {} in {}", printable(check.result.scenario.name),
                     verdict::word_for(check.verdict, "no regression", "a regression", "inconclusive"),
                     shown_count(check.result.outcome.runs, "run"));
}

std::string_view mark_of(const Check& check) { return verdict::word_for(check.verdict, "✓", "✗", "?"); }

std::string list_of_scenarios(const Checks& checks) {
  const std::vector<std::string> common = common_remarks(checks, {});
  std::string text = "\n### Scenarios\n\n";
  for (const std::string& note : common) text += markdown_text(note) + "\n\n";
  for (const Check& check : checks.all) {
    text += fmt::format("- {} {}\n", mark_of(check), markdown_text(headline_of(check)));
    for (const std::string& note : remarks_on_table(check, {}))
      if (std::ranges::count(common, note) == 0) text += "  - " + markdown_text(note) + '\n';
  }
  return text;
}

}  // namespace

std::vector<std::string> failing_expectations(const verdict::Judgement& judgement) {
  std::vector<std::string> all;
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict == Verdict::fail)
      all.push_back(judged.that + " does not hold in every run: " + judged.why);
  return all;
}

std::string counts_in_words(const Checks& checks) {
  std::string text =
      fmt::format("{} of {} regressed", std::ranges::count(checks.all, Verdict::fail, &Check::verdict),
                  shown_count(checks.all.size() + checks.missing.size(), "scenario"));
  if (const auto undecided = std::ranges::count(checks.all, Verdict::inconclusive, &Check::verdict);
      undecided > 0)
    text += fmt::format("; {} inconclusive", undecided);
  if (!checks.missing.empty()) text += fmt::format("; {} without a result", checks.missing.size());
  return text;
}

std::string to_text(const Checks& checks, const WriteContext& context) {
  const TextStyle& style = context.style;
  const std::vector<std::string> common = common_remarks(checks, style);
  std::string text;
  for (const std::string& note : common) text += wrapped(note, 2, style.width) + '\n';
  text += '\n';
  for (const Check& check : checks.all) {
    text += marked_line(check.verdict, mark_of(check), headline_of(check), style);
    for (const std::string& note : remarks_on_table(check, style))
      if (std::ranges::count(common, note) == 0) text += "     " + wrapped(note, 7, style.width) + '\n';
    if (is_brief(checks, style)) continue;
    if (const std::vector<Change> changes = shown_changes(check, style); !changes.empty())
      text += table_of(changes, style).text("     ", style.width);
  }
  const Notes& notes = context.conclusion.notes;
  return text + (notes.empty() ? "" : "\n") + text_of_notes(notes, style) + legend_of(checks, style) + '\n' +
         steps_for_notes(notes, style);
}

std::string to_markdown(const Checks& checks, const WriteContext& context) {
  const TextStyle style = {.has_details = context.style.has_details};
  std::string text = markdown_of(context.conclusion);
  if (is_brief(checks, style)) return text + list_of_scenarios(checks);
  for (const Check& check : checks.all) {
    text += fmt::format("\n### {} {}\n", mark_of(check), markdown_text(headline_of(check)));
    if (const std::vector<Change> changes = shown_changes(check, style); !changes.empty())
      text += '\n' + table_of(changes, {}).markdown();
    const std::vector<std::string> notes = remarks_on_table(check, style);
    if (!notes.empty()) text += '\n';
    for (const std::string& note : notes) text += "- " + markdown_text(note) + '\n';
  }
  return text + legend_of(checks, style);
}

}  // namespace hearsay::report
