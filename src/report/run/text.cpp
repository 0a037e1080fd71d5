// One result as text for the terminal.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/judging/judge.hpp"
#include "checks/kinds.hpp"
#include "faults/wording.hpp"
#include "history/json_log.hpp"
#include "report/characters.hpp"
#include "report/layout.hpp"
#include "report/notes_text.hpp"
#include "report/report.hpp"
#include "report/run/result_tables.hpp"

namespace hearsay::report {
namespace {

using metrics::Outcome;
using verdict::Verdict;

/// The initiator is a client. A partition that does not name it lets new versions reach both sides.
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

std::string faults_in(const Result& result, const TextStyle& style) {
  if (result.outcome.faults.empty()) return "";
  std::string text = "\nFaults\n" + faults_with_hits(result).text("  ", style.width);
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

/// Lists lost versions. For programs, the expectations already tell those that a running node lacks.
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

std::string first_crash(const Outcome& outcome) {
  if (!outcome.programs) return "";
  const std::vector<metrics::Finding> failures = checks::mistakes_in(*outcome.programs);
  return failures.empty() ? "" : end_of_log(failures.front());
}

/// An expectation that only counts findings needs no value while it holds.
bool is_plain_pass(const Result& result, std::size_t index) {
  const verdict::ExpectationResult& judged = result.judgement.expectations[index];
  const checks::MetricSpec* const metric = metric_of(result, index);
  return metric != nullptr && metric->counts_findings() && judged.verdict == Verdict::pass &&
         judged.observed == 0 && !judged.has_gaps;
}

/// Each line has a mark, a plain name, the expectation, and what was measured. A long text gets lines of its
/// own.
std::string expectations(const Result& result, const TextStyle& style) {
  const std::vector<verdict::ExpectationResult>& all = result.judgement.expectations;
  std::vector<std::size_t> listed;
  std::size_t skipped = 0;
  std::size_t width_of_names = 0;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].is_waived && metric_of(result, i) != nullptr && !style.has_details) {
      ++skipped;
    } else {
      listed.push_back(i);
      width_of_names = std::max(width_of_names, width(plain_name_of(result, i)));
    }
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
    const std::string_view margin = all[i].has_gaps ? " " : "  ";  // Its mark is wider.
    text += fmt::format("{0}{1}{0}{2}", margin, mark_of(all[i], style), wrapped(head, 5, style.width));
    if (!why.empty())
      text += 5 + width_of_heads + 2 + width(why) <= style.width
                  ? std::string(width_of_heads - width(head) + 2, ' ') + why
                  : "\n       " + wrapped(why, 7, style.width);
    text += '\n';
  }
  if (skipped == 0) return text;
  return text + marked_line(Verdict::pass, "–",
                            fmt::format("{} {} skipped; --details says why",
                                        format_count(skipped, "more check"), skipped == 1 ? "was" : "were"),
                            style);
}

std::string checks_in(const Result& result, const TextStyle& style, bool has_notes) {
  Notes notes = has_notes ? notes_of(result) : Notes();
  std::erase_if(notes, std::mem_fn(&Note::has_case));
  const std::string text = expectations(result, style) + text_of_notes(notes, style);
  return text.empty() ? "" : "\nExpectations\n" + text;
}

}  // namespace

std::string end_of_log(const metrics::Finding& crash) {
  std::string text = crash.log.empty() ? ""
                                       : fmt::format("\nThe log of node {} {}:\n", crash.node,
                                                     crash.metric == checks::kReports ? "has" : "ends");
  for (const std::string& line : crash.log)
    text += "  | " + printable(history::readable_line(line), "\t") + '\n';
  return text;
}

std::string to_text(const Result& result, const TextStyle& style, bool has_notes) {
  return (result.program.empty() ? ""
                                 : wrapped("program: " + printable(result.program), 2, style.width) + '\n') +
         faults_in(result, style) + checks_in(result, style, has_notes) + first_crash(result.outcome) + '\n' +
         metrics_of(result, style.has_details).text("", style.width) + lost(result.outcome, style) +
         repeats(result.outcome, style);
}

std::string counts_in_words(const Result& result) {
  std::uint64_t all = 0;
  std::uint64_t failed = 0;
  std::uint64_t warned = 0;
  std::uint64_t undecided = 0;
  for (const verdict::ExpectationResult& judged : result.judgement.expectations) {
    if (judged.is_waived) continue;
    ++all;
    if (judged.verdict == Verdict::pass) continue;
    ++(judged.severity == scenario::Severity::warn ? warned
       : judged.verdict == Verdict::fail           ? failed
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
