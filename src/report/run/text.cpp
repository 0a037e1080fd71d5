// One result as text for the terminal.

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/error_lines.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "faults/wording.hpp"
#include "history/json_log.hpp"
#include "report/characters.hpp"
#include "report/notes_text.hpp"
#include "report/report.hpp"
#include "report/run/result_tables.hpp"

namespace hearsay::report {
namespace {

using metrics::Outcome;
using verdict::Verdict;

/// Whether `fault` is a partition that leaves the initiator connected to both sides. The initiator is a
/// client, so unless the partition names it, new versions still reach both sides.
bool spares_initiator(const scenario::Fault& fault, const scenario::Scenario& scenario) {
  if (fault.effect != scenario::Effect::separates || faults::cuts_without_splitting(fault, scenario))
    return false;
  const auto has_it = [](const scenario::Selector& side) {
    return side.kind == scenario::Selector::Kind::all || side.kind == scenario::Selector::Kind::initiator;
  };
  return std::ranges::none_of(fault.traits().sides, [&](const scenario::PartitionSides& pair) {
    return has_it(pair.a) || has_it(pair.b);
  });
}

/// Whether to shorten the output. A failure should fit on one screen, unless the user asked for details.
bool is_brief(const Result& result, const TextStyle& style) {
  return result.evaluation.verdict == Verdict::fail && !style.has_details;
}

std::string more_in_details(std::size_t count, std::string_view noun) {
  return count == 0 ? "" : fmt::format("  --details shows {}\n", format_count(count, noun));
}

std::string faults_in(const Result& result, const TextStyle& style) {
  constexpr std::size_t kFew = 3;
  const std::size_t all = result.outcome.faults.size();
  if (all == 0) return "";
  const std::size_t shown = is_brief(result, style) ? std::min(all, kFew) : all;
  std::string text = "\nFaults\n" + faults_with_hits(result, shown).text("  ", style.width) +
                     more_in_details(all - shown, "more fault");
  if (style.has_details) text += '\n' + faults_of(result.outcome).text("  ", style.width);
  const bool has_initiator = result.scenario.programs.command.empty() && result.scenario.publish.entries == 0;
  const auto spared = std::ranges::find_if(result.scenario.faults, [&](const scenario::Fault& each) {
    return spares_initiator(each, result.scenario);
  });
  if (has_initiator && spared != result.scenario.faults.end())
    text += fmt::format("  {}\n", wrapped(fmt::format("{} does not cut off the initiator, which publishes to "
                                                      "both sides. To put it on side A: between = [[A, B], "
                                                      "[\"initiator\", B]]",
                                                      quote(spared->name)),
                                          4, style.width));
  return text;
}

/// Lists the lost versions. For programs, lists only those that missed nodes that were down, since the
/// expectations already report the others.
std::string lost(const Outcome& outcome, const TextStyle& style) {
  std::string text;
  for (const std::string& sentence : outcome.programs ? lost_to_down_nodes(outcome) : lost_versions(outcome))
    text += fmt::format("{}{}\n", text.empty() ? "\n" : "", wrapped(sentence, 2, style.width));
  return text;
}

std::string repeats(const Outcome& outcome, const TextStyle& style) {
  if (!outcome.programs || outcome.programs->repeats.empty()) return "";
  return fmt::format("\n{}\n",
                     wrapped(printable("The run " + outcome.programs->repeats + '.'), 0, style.width));
}

/// Returns the most useful log excerpt among the findings. The log of a crash is preferred to error lines
/// that only hint at the cause of a finding.
std::string best_log_excerpt(const Result& result, const TextStyle& style) {
  if (!result.outcome.programs) return "";
  std::vector<metrics::Finding> failures = checks::evaluate(result.scenario, result.outcome).failures();
  failures.append_range(checks::violations_in(*result.outcome.programs));
  const auto best = std::ranges::min_element(failures, {}, [](const metrics::Finding& each) {
    return std::pair(each.log.empty(), !each.heading_of_log.empty());
  });
  if (best == failures.end() || (!best->heading_of_log.empty() && result.evaluation.verdict == Verdict::pass))
    return "";
  return end_of_log(*best, style.has_details,
                    result.outcome.runs > 1 ? std::optional(result.outcome.seed + best->run) : std::nullopt);
}

/// Whether an expectation passed with no findings, and with nothing tolerated or left unchecked, so that its
/// line needs no explanation.
bool is_plain_pass(const Result& result, std::size_t index) {
  const verdict::ExpectationResult& evaluated = result.evaluation.expectations[index];
  const checks::MetricSpec* const metric = metric_of(result, index);
  return metric != nullptr && metric->counts_findings() && evaluated.verdict == Verdict::pass &&
         evaluated.observed == 0 && !evaluated.has_gaps;
}

/// Returns one line per expectation, with its mark, its descriptive name, its text, and the explanation. A
/// long explanation goes on separate lines.
std::string expectations(const Result& result, const TextStyle& style) {
  const std::vector<verdict::ExpectationResult>& all = result.evaluation.expectations;
  std::vector<std::size_t> listed;
  std::size_t width_of_names = 0;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool is_skipped = all[i].is_waived && metric_of(result, i) != nullptr;
    if ((is_skipped && !style.has_details) || (is_brief(result, style) && is_plain_pass(result, i))) continue;
    listed.push_back(i);
    width_of_names = std::max(width_of_names, width(plain_name_of(result, i)));
  }
  const auto head_of = [&](std::size_t i) {
    const std::string_view name = plain_name_of(result, i);
    return (name.empty() ? "" : std::string(name).append(width_of_names - width(name) + 2, ' ')) +
           in_full(all[i]);
  };
  std::size_t width_of_heads = 0;
  for (const std::size_t i : listed) width_of_heads = std::max(width_of_heads, width(head_of(i)));
  std::string text;
  for (const std::size_t i : listed) {
    const std::string head = head_of(i);
    const std::string why = is_plain_pass(result, i) ? "" : all[i].why;
    const std::string_view margin = all[i].has_gaps ? " " : "  ";  // The mark "(✓)" is two columns wider.
    text += fmt::format("{0}{1}{0}{2}", margin, mark_of(all[i], style), wrapped(head, 5, style.width));
    if (!why.empty())
      text += 5 + width_of_heads + 2 + width(why) <= style.width
                  ? std::string(width_of_heads - width(head) + 2, ' ') + why
                  : "\n       " + wrapped(why, 7, style.width);
    text += '\n';
  }
  return text;
}

std::string checks_in(const Result& result, const TextStyle& style, bool has_notes) {
  constexpr std::ptrdiff_t kFewWarnings = 3;
  Notes notes = has_notes ? notes_of(result) : Notes();
  std::erase_if(notes, std::mem_fn(&Note::has_case));
  std::ptrdiff_t warnings = 0;
  std::size_t hidden = 0;
  if (is_brief(result, style))
    std::erase_if(notes, [&](const Note& note) {
      const bool is_too_many =
          (note.level == Level::warning || note.level == Level::inconclusive) && ++warnings > kFewWarnings;
      hidden += is_too_many ? 1 : 0;
      return is_too_many || note.level == Level::not_checked;
    });
  const std::string text =
      expectations(result, style) + text_of_notes(notes, style) + more_in_details(hidden, "more note");
  return text.empty() ? "" : "\nExpectations\n" + text;
}

}  // namespace

std::string end_of_log(const metrics::Finding& failure, bool is_complete, std::optional<std::uint64_t> seed) {
  if (failure.log.empty()) return "";
  std::string text = fmt::format("\n{}{}:\n",
                                 failure.heading_of_log.empty()
                                     ? fmt::format("The log of node {} {}", failure.node,
                                                   failure.metric == checks::kReports ? "has" : "ends")
                                     : failure.heading_of_log,
                                 seed ? fmt::format(" (seed {})", *seed) : "");
  // Never shorten a sanitizer's or race detector's report, which needs all of its stack traces.
  for (const std::string& line : is_complete || failure.metric == checks::kReports
                                     ? failure.log
                                     : checks::shorten_log(failure.log, !failure.heading_of_log.empty()))
    text += "  | " + printable(history::readable_line(line), "\t") + '\n';
  return text;
}

std::string to_text(const Result& result, const TextStyle& style, bool has_notes) {
  const std::string program =
      result.program.empty() ? "" : wrapped("program: " + printable(result.program), 2, style.width) + '\n';
  const std::string faults = faults_in(result, style);
  const std::string checks = checks_in(result, style, has_notes);
  return best_log_excerpt(result, style) +
         (result.evaluation.verdict == Verdict::fail ? checks + faults : faults + checks) + '\n' +
         metrics_of(result, style.has_details).text("", style.width) + program + lost(result.outcome, style) +
         repeats(result.outcome, style);
}

std::string counts_in_words(const Result& result) {
  std::uint64_t all = 0;
  std::uint64_t failed = 0;
  std::uint64_t warned = 0;
  std::uint64_t undecided = 0;
  for (const verdict::ExpectationResult& evaluated : result.evaluation.expectations) {
    if (evaluated.is_waived) continue;
    ++all;
    if (evaluated.verdict == Verdict::pass) continue;
    ++(evaluated.severity == scenario::Severity::warn ? warned
       : evaluated.verdict == Verdict::fail           ? failed
                                                      : undecided);
  }
  const std::string runs = format_count(result.outcome.runs, "run");
  if (all == 0) return "No expectations were checked in " + runs;
  std::string text = fmt::format("{} of {} {} in {}", failed > 0 ? failed : all - warned - undecided,
                                 format_count(all, "expectation"), failed > 0 ? "failed" : "passed", runs);
  if (warned > 0) text += fmt::format("; {} warned", warned);
  if (undecided > 0) text += fmt::format("; {} inconclusive", undecided);
  return text;
}

}  // namespace hearsay::report
