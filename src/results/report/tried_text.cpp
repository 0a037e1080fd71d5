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
using RowEnd = Tried::Row::End;

std::string text_of_coverage(const Tried& tried, std::size_t width) {
  const Tried::Coverage& coverage = tried.coverage.value();
  const std::string faults = tried.tested.faults.empty()
                                 ? "none hit"
                                 : fmt::format("{}", fmt::join(tried.tested.kinds_of_fault(), ", "));
  std::string text =
      wrapped(fmt::format("Faults: {}. Checks: {}.", faults, fmt::join(coverage.checks, "; ")), 0, width) +
      '\n';
  if (!coverage.gaps.empty()) text += "Not tested:\n";
  std::vector<std::pair<std::string, std::vector<std::string>>> by_need;
  for (const Tried::Coverage::Gap& gap : coverage.gaps) {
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
std::string table_of_signatures(const Tried& tried, const TextStyle& style) {
  std::string text = "         runs  signature\n";
  const auto add = [&](Verdict colour, std::string_view what, std::uint64_t runs,
                       const std::string& signature, const std::string& where) {
    text += fmt::format("  {}  {:>4}  {}\n", coloured(colour, what, style), runs, printable(signature));
    if (!where.empty()) text += line_of_command(std::string(15, ' '), printable(where), style);
  };
  for (const Tried::Failure& each : tried.failures)
    add(each.is_new() ? Verdict::fail : Verdict::inconclusive, each.is_new() ? "fails" : "known", each.count,
        each.signature, each.folder.empty() ? each.repeat : "look in " + each.folder);
  for (const auto& [signature, count] : tried.warnings) {
    const auto row = std::ranges::find(tried.rows, signature, &Tried::Row::signature);
    add(Verdict::inconclusive, "warns", count, signature, row == tried.rows.end() ? "" : row->repeat);
  }
  return text;
}

/// "Rows: 19 passed, 3 warned, 1 failed, 2 not tested."
std::string counts_of_rows(const Tried& tried) {
  const auto count = [&](RowEnd end) { return std::ranges::count(tried.rows, end, &Tried::Row::end); };
  return fmt::format("Rows: {} passed, {} warned, {} failed, {} not tested.\n", count(RowEnd::passed),
                     count(RowEnd::warning), count(RowEnd::failed), count(RowEnd::untested));
}

std::string sentence_of_verdict(const Tried& tried) {
  const auto count =
      static_cast<std::uint64_t>(std::ranges::count_if(tried.failures, &Tried::Failure::is_new));
  const std::string_view noun = count == tried.failures.size() ? "failure" : "new failure";
  const std::string found = count == 0 ? fmt::format("No {} was", noun)
                                       : shown_count(count, noun) + (count == 1 ? " was" : " were");
  std::vector<std::string> open = tried.coverage ? tried.coverage->undecided : std::vector<std::string>();
  if (!tried.unfinished.empty()) open.push_back(tried.unfinished);
  return fmt::format("{} found in {}{}{}.", found, shown_count(tried.runs, "run"),
                     open.empty() ? "" : ", but not all was tested: ", fmt::join(open, ", "));
}

}  // namespace

std::string text_of_row(const Tried::Row& row, const TextStyle& style) {
  constexpr std::size_t kIndent = 22;
  const std::string name = fmt::format("{:<17}", row.name);
  if (row.end == RowEnd::passed)
    return fmt::format("  {}  {}\n", coloured(Verdict::pass, "✓", style),
                       trimmed(name + wrapped(row.brief, kIndent, style.width)));
  const std::string head = row.end == RowEnd::untested ? "–  " + name
                           : row.end == RowEnd::failed ? coloured(Verdict::fail, "✗  " + name, style)
                                                       : coloured(Verdict::inconclusive, "!  " + name, style);
  return fmt::format("  {}{}\n", head, wrapped(row.text, kIndent, style.width));
}

std::string summary_of(const Tried& tried, const TextStyle& style, const std::string& repeat) {
  std::string text = tried.coverage ? '\n' + text_of_coverage(tried, style.width) : "";
  if (!tried.failures.empty() || !tried.warnings.empty()) text += '\n' + table_of_signatures(tried, style);
  if (!repeat.empty()) text += '\n' + line_of_command("to repeat this search: ", repeat, style);
  const Verdict verdict =
      tried.verdict == Verdict::pass && !tried.unfinished.empty() ? Verdict::inconclusive : tried.verdict;
  return fmt::format("{}\n{}{}\nVerdict: {}\n", text, counts_of_rows(tried),
                     wrapped(sentence_of_verdict(tried), 0, style.width),
                     coloured(verdict, verdict::to_string(verdict), style));
}

}  // namespace hearsay::report
