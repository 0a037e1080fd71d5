// What `try` and `merge` print of a search.

#include <fmt/format.h>

#include <algorithm>

#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "results/report/table.hpp"
#include "results/report/tried.hpp"

namespace hearsay::report {
namespace {

using verdict::Verdict;
using LineEnd = record::Line::End;

std::string text_of_coverage(const record::Summary& summary, std::size_t width) {
  const auto all_of = [](const std::vector<std::string>& names, std::string_view between) {
    return names.empty() ? "none" : fmt::format("{}", fmt::join(names, between));
  };
  std::vector<std::string> faults;
  for (const auto& [kind, runs] : record::counts_of(summary.counts, record::Item::Of::fault))
    faults.push_back(kind);
  std::string text =
      wrapped(fmt::format("Faults: {}. Checks: {}.", all_of(faults, ", "), all_of(summary.checks, "; ")), 0,
              width) +
      '\n';
  if (summary.pairs > 0)
    text += fmt::format("Pairs of faults: {} of {} tested.\n", summary.tested_pairs, summary.pairs);
  if (!summary.gaps.empty()) text += "Not tested:\n";
  std::vector<std::pair<std::string, std::vector<std::string>>> by_need;
  for (const record::Gap& gap : summary.gaps) {
    const auto same = std::ranges::find(by_need, gap.needs, &decltype(by_need)::value_type::first);
    (same == by_need.end() ? by_need.emplace_back(gap.needs, std::vector<std::string>()) : *same)
        .second.push_back(gap.what);
  }
  for (const auto& [needs, all] : by_need)
    text +=
        "  " + wrapped(printable(fmt::format("{}: needs {}", fmt::join(all, "; "), needs)), 4, width) + '\n';
  return text;
}

/// A signature is never cut or wrapped, since users copy it.
std::string table_of_signatures(std::vector<record::Bug> bugs, const TextStyle& style) {
  using Urgency = record::Example::Urgency;
  std::ranges::stable_sort(
      bugs, {}, [](const record::Bug& bug) { return std::pair(bug.warns(), bug.example.urgency); });
  const std::string indent(15, ' ');
  std::string text = "         runs  signature\n";
  const auto add_row = [&](std::string_view word, const record::Bug& bug) {
    text += fmt::format("  {}  {:>4}  {}\n",
                        coloured(bug.is_new() ? Verdict::fail : Verdict::inconclusive, word, style), bug.runs,
                        printable(bug.example.signature));
  };
  const auto add_place = [&](const record::Example& example, const std::string& lead) {
    const std::string where = example.folder.empty() ? example.repeat : "look in " + example.folder;
    if (!where.empty()) text += line_of_command(indent + lead, printable(where), style);
  };
  bool has_expected = false;
  for (const record::Bug& bug : bugs) {
    if (!bug.example.same_as.empty()) continue;
    if (bug.example.urgency == Urgency::expected && !std::exchange(has_expected, true))
      text += "  Expected under their faults, or allowed by the description:\n";
    add_row(word_of(bug.standing), bug);
    std::vector<record::Example> more = bug.more_evidence;
    for (const record::Bug& other : bugs)
      if (bug.is_new() && other.example.same_as == bug.example.signature) {
        add_row(" also", other);
        more.insert(more.end(), other.more_evidence.begin(), other.more_evidence.end());
      }
    add_place(bug.example, "");
    if (bug.example.may_shrink) text += indent + "`hearsay shrink` may find a smaller run\n";
    for (const record::Example& each : more)
      add_place(each, fmt::format(
                          "other steps{}, in \"{}\": ",
                          each.signature == bug.example.signature ? "" : " for " + printable(each.signature),
                          each.test));
  }
  return text;
}

/// "Tests: 19 passed, 3 warned, 1 failed, 2 not tested."
std::string counts_of_lines(const record::Summary& summary) {
  const auto count = [&](LineEnd end) { return std::ranges::count(summary.lines, end, &record::Line::end); };
  return fmt::format("Tests: {} passed, {} warned, {} failed, {} not tested.\n", count(LineEnd::passed),
                     count(LineEnd::warning), count(LineEnd::failed),
                     count(LineEnd::untested) + count(LineEnd::not_run));
}

std::string sentence_of_verdict(const record::Summary& summary) {
  const auto count =
      static_cast<std::uint64_t>(std::ranges::count_if(summary.bugs, &record::Bug::is_distinct));
  const bool has_known =
      std::ranges::count(summary.bugs, record::Item::Of::known_failure, &record::Bug::standing) > 0;
  const std::string_view noun = has_known ? "new failure" : "failure";
  const std::string found = count == 0 ? fmt::format("No {} was", noun)
                                       : shown_count(count, noun) + (count == 1 ? " was" : " were");
  std::vector<std::string> open = summary.has_stopped ? std::vector<std::string>() : summary.undecided;
  if (!summary.unfinished.empty()) open.push_back(summary.unfinished);
  return fmt::format("{} found in {}{}{}.", found, shown_count(summary.runs, "run"),
                     open.empty() ? "" : ", but not all was tested: ", fmt::join(open, ", "));
}

std::string text_of_line(const record::Line& line, const TextStyle& style) {
  constexpr std::size_t kIndent = 22;
  const std::string name = fmt::format("{:<17}", line.test);
  if (line.end == LineEnd::passed)
    return fmt::format("  {}  {}\n", coloured(Verdict::pass, "✓", style),
                       trimmed(name + wrapped(line.brief, kIndent, style.width)));
  const std::string head = line.end == LineEnd::untested ? "–  " + name
                           : line.end == LineEnd::failed
                               ? coloured(Verdict::fail, "✗  " + name, style)
                               : coloured(Verdict::inconclusive, "!  " + name, style);
  return fmt::format("  {}{}\n", head, wrapped(line.text, kIndent, style.width));
}

}  // namespace

std::string_view word_of(record::Item::Of standing) {
  return standing == record::Item::Of::failure   ? "fails"
         : standing == record::Item::Of::warning ? "warns"
                                                 : "known";
}

std::string text_of_lines(const std::vector<record::Line>& lines, const TextStyle& style) {
  std::string text;
  std::vector<std::string> not_run;
  for (const record::Line& line : lines)
    if (line.end == LineEnd::not_run)
      not_run.push_back(line.test);
    else
      text += text_of_line(line, style);
  if (not_run.empty()) return text;
  return text +
         text_of_line({LineEnd::untested, "not tested", fmt::format("{}", fmt::join(not_run, ", "))}, style);
}

std::string summary_of(const record::Summary& summary, const TextStyle& style, const std::string& repeat,
                       const std::string& keep) {
  std::string text = summary.has_stopped ? "" : '\n' + text_of_coverage(summary, style.width);
  if (!summary.bugs.empty()) text += '\n' + table_of_signatures(summary.bugs, style);
  if (!keep.empty()) text += '\n' + line_of_command("to keep it as a regression test: ", keep, style);
  if (!repeat.empty()) text += '\n' + line_of_command("to reproduce this search: ", repeat, style);
  std::string caveats;
  for (const std::string& caveat : summary.caveats)
    caveats += wrapped(printable(caveat) + '.', 0, style.width) + '\n';
  return fmt::format("{}\n{}{}\n{}Verdict: {}\n", text, counts_of_lines(summary),
                     wrapped(sentence_of_verdict(summary), 0, style.width), caveats,
                     coloured(summary.verdict, verdict::to_string(summary.verdict), style));
}

std::string to_text(const std::vector<record::History>& histories, std::size_t width) {
  constexpr std::size_t kIndent = 21;
  std::string text;
  for (const record::History& history : histories) {
    if (histories.size() > 1)
      text += fmt::format("\n{}, in {}:{}\n", printable(history.name),
                          shown_count(history.nights.size(), "night"),
                          history.trends.empty() ? " no signature" : "");
    for (const record::Trend& trend : history.trends)
      text +=
          fmt::format("  {:<10}  {:<5}  {}\n{:{}}{}\n", trend.word(), word_of(trend.standing),
                      printable(trend.example.signature), "", kIndent, wrapped(trend.text, kIndent, width));
  }
  return text;
}

}  // namespace hearsay::report
