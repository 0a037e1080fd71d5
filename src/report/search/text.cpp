// The terminal output of `try` and `merge` for a search.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/kinds.hpp"
#include "report/layout.hpp"
#include "report/search/result.hpp"
#include "report/table.hpp"

namespace hearsay::report {
namespace {

using verdict::Verdict;

constexpr std::size_t kIndentOfResults = 22;

std::string text_of_pairs(const record::Summary& summary) {
  return summary.pairs == 0
             ? ""
             : fmt::format("Pairs of faults: {} of {} tested.\n", summary.tested_pairs, summary.pairs);
}

std::string text_of_tested(const record::Summary& summary, const TextStyle& style) {
  std::vector<std::string> faults;
  for (const auto& [kind, runs] : record::counts_of(summary.counts, record::CoverageItem::Category::fault))
    faults.push_back(kind);
  std::vector<std::string> properties;
  for (const auto& [subject, runs] : record::counts_of(summary.counts, record::CoverageItem::Category::check))
    properties.push_back(property_of(subject));
  if (!style.has_details)
    return fmt::format("Tested: {}, {} of fault{}. --details lists them.\n",
                       format_count(properties.size(), "check"), format_count(faults.size(), "kind"),
                       summary.pairs == 0
                           ? ""
                           : fmt::format(", {} of {} pairs of faults", summary.tested_pairs, summary.pairs));
  const auto line_of = [&](std::string_view label, const std::vector<std::string>& names,
                           std::string_view between) {
    const std::string all = names.empty() ? "none" : fmt::format("{}", fmt::join(names, between));
    return wrapped(fmt::format("{}: {}.", label, all), 2, style.width) + '\n';
  };
  return line_of("Faults", faults, ", ") + line_of("Checks", properties, "; ") + text_of_pairs(summary);
}

std::string text_of_gaps(const Conclusion& conclusion, std::size_t width) {
  std::string text;
  for (const Note& note : conclusion.notes)
    if (note.level == Level::not_checked && !note.has_case)
      text += "  " + wrapped(note.sentence(), 4, width) + '\n';
  return text.empty() ? "" : "Not tested:\n" + text;
}

/// Returns a failure's signature, followed by the commands to reproduce it and to save it as a test. The
/// signature is never truncated or wrapped, since users copy it.
std::string steps_for_failure(const record::Bug& bug, const record::Summary& summary, const TextStyle& style,
                              const SearchEnding& ending) {
  const auto signature_of = [](std::string_view label, const record::Reproducer& reproducer) {
    return next_step(label, reproducer.signature, {});
  };
  const record::Reproducer& failure = bug.reproducer;
  std::string text = '\n' + signature_of("Signature", failure);
  std::vector<record::Reproducer> more = bug.more_evidence;
  for (const record::Bug& other : summary.bugs)
    if (other.reproducer.same_as == failure.signature) {
      text += signature_of("Also", other.reproducer);
      more.append_range(other.more_evidence);
    }
  std::vector<std::string> remarks;
  if (failure.timeline.empty()) remarks.push_back(capitalized(failure.text) + '.');
  if (bug.runs > 1) remarks.push_back(fmt::format("It occurred in {} runs.", bug.runs));
  if (failure.names_a_symptom)
    remarks.emplace_back("It names only a symptom, which other bugs may have, too.");
  if (failure.may_shrink) remarks.emplace_back("The command `shrink` may find a smaller run.");
  if (!remarks.empty()) text += remark_on_step(fmt::format("{}", fmt::join(remarks, " ")), style);
  if (!failure.timeline.empty()) text += report_in(failure.directory);
  text += next_step("Reproduce", failure.repeat, style);
  if (ending.has_images && !failure.directory.empty())
    text += next_step("Test a fix", failure.repeat + " --set nodes.pinned=false", style);
  if (ending.keep && failure.signature != record::kNoCluster)
    text += next_step("Save test", ending.keep(failure), style);
  for (const record::Reproducer& each : more)
    text += next_step("Other steps", each.repeat, style) +
            remark_on_step(fmt::format("The test \"{}\" shows {} with other faults.", each.test,
                                       each.signature == failure.signature ? "it" : each.signature),
                           style);
  return text;
}

/// Lists the signatures of the bugs that `is_wanted` selects, each with its reproducing command.
std::string list_of_signatures(std::string_view heading, std::vector<record::Bug> bugs,
                               const TextStyle& style,
                               const std::function<bool(const record::Bug&)>& is_wanted) {
  std::erase_if(bugs, std::not_fn(is_wanted));
  std::ranges::stable_sort(bugs, {}, [](const record::Bug& bug) { return bug.reproducer.urgency; });
  std::string text = bugs.empty() ? "" : fmt::format("\n{}:\n", heading);
  for (const record::Bug& bug : bugs) {
    const bool is_expected = bug.warns() && bug.reproducer.urgency == record::Reproducer::Urgency::expected;
    const std::string& signature = bug.reproducer.signature;
    text += "  " + printable(signature);
    // These two warnings are about the whole search, so they have no count of runs.
    if (signature != record::kUnusedEntry && signature != record::kNeverHeld)
      text += fmt::format("  ({}{})", format_count(bug.runs, "run"),
                          is_expected ? "; its fault or the description allows it" : "");
    text += '\n';
    if (!bug.reproducer.repeat.empty())
      text += line_of_command("    ", printable(bug.reproducer.repeat), style);
  }
  return text;
}

std::string steps_for_bugs(const record::Summary& summary, const TextStyle& style,
                           const SearchEnding& ending) {
  std::string text = list_of_signatures("Warnings", summary.bugs, style, &record::Bug::warns) +
                     list_of_signatures("Known failures", summary.bugs, style,
                                        [](const record::Bug& bug) { return !bug.warns() && !bug.is_new(); });
  for (const record::Bug& bug : summary.bugs)
    if (bug.is_distinct()) text += steps_for_failure(bug, summary, style, ending);
  if (const record::Bug* const first = summary.first_new())
    text += next_step("Accept",
                      first->reproducer.directory.empty()
                          ? "list each signature under [[known]]"
                          : "list each signature under [[known]]; report.md shows how",
                      {});
  return text;
}

/// Returns a line such as "Tests: 1 failed, 1 passed, 27 skipped."
std::string counts_of_tests(const record::Summary& summary) {
  const record::TestCounts& tests = summary.tests;
  std::vector<std::string> parts;
  for (const auto& [count, word] : {std::pair(tests.failed, "failed"), std::pair(tests.warned, "warned"),
                                    std::pair(tests.passed, "passed"), std::pair(tests.skipped, "skipped")})
    if (count > 0) parts.push_back(fmt::format("{} {}", count, word));
  const bool has_rest = summary.has_stopped &&
                        std::ranges::contains(summary.lines, LineEnd::not_run, &record::TestSummary::end);
  return parts.empty()
             ? ""
             : fmt::format("Tests: {}.{}\n", fmt::join(parts, ", "),
                           has_rest ? " --keep-going also runs those that a failure has left out." : "");
}

std::string text_of_line(const record::TestSummary& line, const TextStyle& style) {
  const std::string name = fmt::format("{:<17}", line.test);
  const std::string_view plain = plain_name_of_test(line.test);
  const bool is_brief = !style.has_details && (line.end == LineEnd::passed || !line.brief.empty());
  const std::string& notes = is_brief ? line.brief : line.text;
  const std::string text =
      wrapped(plain.empty() ? notes : fmt::format("({}) {}", plain, notes), kIndentOfResults, style.width);
  const std::string head = line.end == LineEnd::passed     ? coloured(Verdict::pass, "✓", style) + "  " + name
                           : line.end == LineEnd::untested ? "–  " + name
                           : line.end == LineEnd::failed
                               ? coloured(Verdict::fail, "✗  " + name, style)
                               : coloured(Verdict::inconclusive, "!  " + name, style);
  return fmt::format("  {}\n", trimmed(head + text));
}

}  // namespace

std::string_view word_of(record::CoverageItem::Category category) {
  return category == record::CoverageItem::Category::failure   ? "fails"
         : category == record::CoverageItem::Category::warning ? "warns"
                                                               : "known";
}

std::string text_of_lines(const std::vector<record::TestSummary>& lines, const TextStyle& style,
                          bool has_signatures) {
  std::string text;
  std::map<std::string, std::vector<std::string>> left_out;  // The tests that did not run, grouped by reason.
  for (const record::TestSummary& line : lines) {
    if (line.end == LineEnd::not_run || line.text == record::kOutOfTime)
      left_out[line.end == LineEnd::not_run ? "not run" : "out of time"].push_back(line.test);
    else
      text += text_of_line(line, style);
    if (has_signatures && line.end == LineEnd::failed)
      text += fmt::format("{:{}}signature: {}\n", "", kIndentOfResults, printable(line.signature));
  }
  for (const auto& [label, tests] : left_out)
    text += text_of_line({LineEnd::untested, label, fmt::format("{}", fmt::join(tests, ", "))}, style);
  return text;
}

std::string text_of_failure(const record::Reproducer& failure, const TextStyle& style) {
  std::string text = failure.timeline.empty()
                         ? ""
                         : fmt::format("\nThe smallest run that fails like \"{}\":\n", failure.test);
  for (const std::string& line : failure.timeline) text += "  " + line + '\n';
  if (!failure.thresholds.empty()) text += '\n';
  for (const std::string& line : failure.thresholds) text += "  " + wrapped(line, 4, style.width) + '\n';
  return text;
}

std::string summary_of(const record::Summary& summary, const TextStyle& style, const SearchEnding& ending) {
  const Conclusion conclusion = conclude(summary);
  std::string text = summary.has_stopped
                         ? ""
                         : '\n' + text_of_tested(summary, style) + text_of_gaps(conclusion, style.width);
  text += steps_for_bugs(summary, style, ending);
  if (!ending.repeat.empty()) text += '\n' + next_step("Same search", ending.repeat, style);
  text += '\n' + (summary.has_stopped && summary.tested_pairs > 0 ? text_of_pairs(summary) : "") +
          counts_of_tests(summary) + line_of_counts(conclusion.counts, ending.spent, style);
  for (const Note& note : conclusion.notes)
    if (note.level == Level::warning && !note.has_case)
      text += wrapped(note.sentence() + '.', 0, style.width) + '\n';
  return fmt::format("{}Verdict: {}\n", text,
                     coloured(summary.verdict, verdict::to_string(summary.verdict), style));
}

std::string_view plain_name_of_test(std::string_view test) {
  using Names = std::pair<std::string_view, std::string_view>;
  constexpr auto kPlain = std::to_array<Names>({{"calm", "no faults"},
                                                {"copies", "duplicates"},
                                                {"frozen node", "pause"},
                                                {"turnover", "churn"},
                                                {"half attached", "partial partition"},
                                                {"late news", "delayed updates"},
                                                {"empty folder", "data directory lost"},
                                                {"empty founder", "second node's data lost"}});
  const auto* const found = std::ranges::find(kPlain, test, &Names::first);
  return found == kPlain.end() ? "" : found->second;
}

std::string property_of(const std::string& subject) {
  for (const checks::Kind& kind : checks::kinds())
    if (kind.subject == subject)
      for (const checks::MetricSpec& metric : kind.metrics)
        if (metric.counts_findings()) return std::string(metric.plain);
  return subject;
}

std::string to_text(const std::vector<record::NightHistory>& histories, std::size_t width) {
  constexpr std::size_t kIndent = 21;
  std::string text;
  for (const record::NightHistory& history : histories) {
    if (histories.size() > 1)
      text += fmt::format("\n{}, in {}:{}\n", printable(history.name),
                          format_count(history.nights.size(), "night"),
                          history.trends.empty() ? " no signature" : "");
    for (const record::Trend& trend : history.trends)
      text += fmt::format("  {:<10}  {:<5}  {}\n{:{}}{}\n", trend.word(), word_of(trend.category),
                          printable(trend.reproducer.signature), "", kIndent,
                          wrapped(trend.text, kIndent, width));
  }
  return text;
}

}  // namespace hearsay::report
