#include "report/search/result.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "base/unicode.hpp"
#include "report/markdown.hpp"
#include "report/notes_text.hpp"
#include "report/result_object.hpp"
#include "report/table.hpp"
#include "store/record/files.hpp"

namespace hearsay::report {
namespace {

const char* word_of_end(LineEnd end) {
  constexpr std::array kWords = {"passed", "failed", "untested", "warning", "untested"};
  return kWords.at(static_cast<std::size_t>(end));
}

std::string about_failure(const record::Reproducer& failure) {
  std::string text;
  for (const auto* lines : {&failure.thresholds, &failure.timeline, &failure.log})
    if (!lines->empty()) text += fmt::format("{}\n\n", fmt::join(*lines, "\n"));
  if (!failure.signature.empty()) text += fmt::format("signature: {}\n", failure.signature);
  if (!failure.same_as.empty()) text += fmt::format("the same failure as: {}\n", failure.same_as);
  if (!failure.directory.empty()) text += fmt::format("logs, messages and the page: {}\n", failure.directory);
  if (!failure.repeat.empty()) text += fmt::format("to reproduce: {}\n", failure.repeat);
  return printable(text, "\n\t");
}

Json text_or_null(const std::string& text) { return text.empty() ? Json() : Json(text); }

Json trend_object(const record::Trend& trend) {
  return {{"signature", trend.reproducer.signature},
          {"status", trend.word()},
          {"count", trend.count},
          {"nights", trend.nights},
          {"first_night", trend.first_night},
          {"last_night", trend.last_night},
          {"runs", trend.runs},
          {"runs_since", trend.runs_since},
          {"text", trend.text},
          {"may_be_hidden", trend.may_be_hidden}};
}

Json coverage_object(const record::Summary& summary) {
  if (summary.has_stopped) return {};
  return {{"faults", array_of(record::counts_of(summary.counts, record::CoverageItem::Category::fault),
                              [](const auto& each) { return each.first; })},
          {"checks", summary.checks},
          {"not_tested",
           array_of(summary.gaps,
                    [](const record::Gap& gap) { return Json{{"what", gap.what}, {"needs", gap.needs}}; })},
          {"undecided", summary.undecided},
          {"pairs", {{"tested", summary.tested_pairs}, {"all", summary.pairs}}}};
}

Json failure_object(const record::Bug& bug) {
  const record::Reproducer& failure = bug.reproducer;
  return {{"kind", failure.kind},
          {"thresholds", failure.thresholds},
          {"story", failure.timeline},
          {"log", failure.log},
          {"folder", failure.directory},
          {"repeat", failure.repeat},
          {"signature", failure.signature},
          {"row", failure.test},
          {"text", failure.text},
          {"count", bug.runs},
          {"known", text_or_null(failure.why_known)},
          {"scenario", failure.scenario},
          {"may_shrink", failure.may_shrink},
          {"same_as", text_or_null(failure.same_as)},
          {"more_evidence", array_of(bug.more_evidence, [](const record::Reproducer& each) {
             return Json{
                 {"row", each.test},         {"text", each.text},        {"thresholds", each.thresholds},
                 {"story", each.timeline},   {"folder", each.directory}, {"repeat", each.repeat},
                 {"scenario", each.scenario}};
           })}};
}

Json line_object(const record::TestSummary& line, const record::Summary& summary) {
  const record::Bug* const warning = line.end == LineEnd::warning ? summary.warning(line.signature) : nullptr;
  return {{"name", line.test},
          {"result", word_of_end(line.end)},
          {"text", line.text},
          {"signature", text_or_null(line.signature)},
          {"brief", line.brief},
          {"scenario", text_or_null(warning == nullptr ? "" : warning->reproducer.scenario)},
          {"repeat", text_or_null(warning == nullptr ? "" : warning->reproducer.repeat)}};
}

/// Adds a test case. A warning is merged with the other case of the same test, so that the test counts once,
/// with the more severe result.
void add_case(TestCase added, std::vector<TestCase>& cases) {
  const auto same = std::ranges::find(cases, added.name, &TestCase::name);
  if (same == cases.end() || (same->end != TestCase::End::warned && added.end != TestCase::End::warned))
    return cases.push_back(std::move(added));
  if (same->end == TestCase::End::warned && added.end == TestCase::End::warned) {
    same->message += "; " + added.message;
  } else if (same->end == TestCase::End::pass || same->end == TestCase::End::skipped ||
             added.end == TestCase::End::fail || added.end == TestCase::End::error) {
    same->end = added.end;
    same->type = added.type;
    same->message = added.message;
  }
  same->details += added.details;
}

}  // namespace

std::string to_json(const SearchResult& result) {
  using Category = record::CoverageItem::Category;
  const record::Summary& summary = result.summary;
  Json failures = Json::array();
  std::map<std::string, std::uint64_t> warnings;
  std::map<std::string, std::uint64_t> first_runs;
  for (const record::Bug& bug : summary.bugs) {
    if (bug.warns()) warnings[bug.reproducer.signature] = bug.runs;
    if (!bug.warns()) failures.push_back(failure_object(bug));
    if (result.record) first_runs.emplace(bug.reproducer.signature, bug.first_run);
  }
  // Clear the wall times, so that the same search always gives the same JSON.
  std::optional<record::SearchRecord> timeless = result.record;
  if (timeless)
    for (auto& [shard, part] : timeless->parts) part.spent = 0;
  Json purposes;
  for (const auto& [purpose, count] : result.effort.by_purpose())
    purposes[purpose] = {{"runs", count.runs}, {"work", count.work}};
  const record::Bug* const first = summary.first_new();
  return json_text(
      {{"schema", "hearsay/try/1"},
       {"command", result.command()},
       {"program", summary.identity.program},
       {"seed", summary.identity.seed},
       {"verdict", verdict::to_string(summary.verdict)},
       {"runs", summary.runs},
       {"purposes", purposes},
       {"rows",
        array_of(summary.lines, [&](const record::TestSummary& line) { return line_object(line, summary); })},
       {"maelstrom", result.maelstrom_metrics ? maelstrom_object(*result.maelstrom_metrics) : Json()},
       {"failure", first == nullptr ? Json() : failure_object(*first)},
       {"failures", failures},
       {"warnings", warnings},
       {"caveats", summary.caveats},
       {"coverage", result.record ? coverage_object(summary) : Json()},
       {"tested",
        {{"faults", record::counts_of(summary.counts, Category::fault)},
         {"actions", record::counts_of(summary.counts, Category::action)},
         {"checks", record::counts_of(summary.counts, Category::check)}}},
       {"first_runs", first_runs},
       {"options", summary.identity.options},
       {"build", summary.identity.maker_and_build()},
       {"nights", array_of(result.trends, trend_object)},
       {"record", timeless ? Json(record::object_of(*timeless)) : Json()}});
}

std::string to_markdown(const SearchResult& result, const WriteContext& context) {
  const record::Summary& summary = result.summary;
  std::string text = fmt::format("### {}: {}\n\n", markdown_text(printable(summary.identity.program)),
                                 verdict::to_string(summary.verdict));
  text += markdown_of(context.conclusion) + '\n';
  Table rows({{"test", Align::left}, {"result", Align::left}, {"what was seen", Align::left}});
  for (const record::TestSummary& line : summary.lines)
    rows.add({printable(line.test), word_of_end(line.end), printable(line.text)});
  text += rows.markdown();
  Table trends({{"signature", Align::left}, {"in all nights", Align::left}, {"", Align::left}});
  for (const record::Trend& trend : result.trends)
    trends.add({printable(trend.reproducer.signature), std::string(trend.word()), trend.text});
  if (!result.trends.empty()) text += '\n' + trends.markdown();
  for (const record::Bug& bug : summary.bugs) {
    if (bug.is_new()) text += markdown_block(about_failure(bug.reproducer));
    for (const record::Reproducer& each : bug.more_evidence) text += markdown_block(about_failure(each));
  }
  return text;
}

std::vector<TestSuite> test_suites(const SearchResult& result) {
  const record::Summary& summary = result.summary;
  TestSuite suite = {.name = fmt::format("{} {}", result.command(), summary.identity.program),
                     .file = "",
                     .properties = {{"seed", std::to_string(summary.identity.seed)}}};
  // The details of each new failure, by signature. Only the first test case with a signature gets them.
  std::map<std::string, std::string> details;
  for (const record::Bug& bug : summary.bugs)
    if (bug.is_new()) details[bug.reproducer.signature] = about_failure(bug.reproducer);
  std::map<std::string, int> names;
  std::map<std::string, Duration> spent = result.spent;  // Only the first case of a test gets its time.
  for (const record::TestSummary& line : summary.lines) {
    TestCase each = {
        .name = line.test.empty() ? "warning" : line.test, .message = line.text, .details = line.text + '\n'};
    if (!spent.empty()) {
      each.seconds = static_cast<double>(std::exchange(spent[line.test], 0)) / kSecond;
      suite.seconds = suite.seconds.value_or(0) + *each.seconds;
    }
    if (line.end == LineEnd::warning) each.end = TestCase::End::warned;
    if (line.end == LineEnd::untested || line.end == LineEnd::not_run) {
      // Whether the line reports an interruption or missing shards, rather than one fixed test.
      const bool is_about_the_search =
          !result.record || (line.end == LineEnd::untested &&
                             (line.test == record::kGenerated || !result.record->tests.contains(line.test)));
      const bool decides = summary.verdict == verdict::Verdict::inconclusive &&
                           (is_about_the_search || std::ranges::contains(summary.undecided, line.test));
      each.end = decides ? TestCase::End::error : TestCase::End::skipped;
      each.type = "inconclusive";
    }
    if (line.end == LineEnd::failed) {
      each.end = TestCase::End::fail;
      each.type = "fail";
      each.details += std::exchange(details[line.signature], "");
      if (++names[line.test] > 1) each.name += ": " + line.signature;
    }
    add_case(std::move(each), suite.cases);
  }
  return {suite};
}

}  // namespace hearsay::report
