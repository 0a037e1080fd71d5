#include "results/report/tried.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "results/report/markdown.hpp"
#include "results/report/result_object.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {
namespace {

using RowEnd = Tried::Row::End;

const char* word_of(RowEnd end) {
  constexpr std::array kWords = {"passed", "failed", "untested", "warning"};
  return kWords.at(static_cast<std::size_t>(end));
}

std::string about_failure(const Tried::Failure& failure) {
  std::string text;
  for (const auto* lines : {&failure.thresholds, &failure.story, &failure.log})
    if (!lines->empty()) text += fmt::format("{}\n\n", fmt::join(*lines, "\n"));
  if (!failure.signature.empty()) text += fmt::format("signature: {}\n", failure.signature);
  if (!failure.folder.empty()) text += fmt::format("logs, messages and the page: {}\n", failure.folder);
  if (!failure.repeat.empty()) text += fmt::format("to repeat: {}\n", failure.repeat);
  return printable(text, "\n\t");
}

nlohmann::ordered_json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(text);
}

nlohmann::ordered_json trend_object(const Tried::Trend& trend) {
  return {
      {"signature", trend.signature}, {"status", trend.word()},           {"count", trend.count},
      {"nights", trend.nights},       {"first_night", trend.first_night}, {"last_night", trend.last_night},
      {"runs", trend.runs},           {"runs_since", trend.runs_since},   {"text", trend.text}};
}

nlohmann::ordered_json coverage_object(const Tried& tried) {
  const Tried::Coverage& coverage = tried.coverage.value();
  nlohmann::ordered_json gaps = nlohmann::ordered_json::array();
  for (const Tried::Coverage::Gap& gap : coverage.gaps)
    gaps.push_back({{"what", gap.what}, {"needs", gap.needs}});
  return {{"faults", tried.tested.kinds_of_fault()},
          {"checks", coverage.checks},
          {"not_tested", gaps},
          {"undecided", coverage.undecided}};
}

/// Leaves in `own` only what `other` has, too.
template <typename Item>
void intersect(std::vector<Item>& own, const std::vector<Item>& other) {
  std::erase_if(own, [&](const Item& each) { return std::ranges::count(other, each) == 0; });
}

nlohmann::ordered_json failure_object(const Tried::Failure& failure) {
  return {{"kind", failure.kind},
          {"thresholds", failure.thresholds},
          {"story", failure.story},
          {"log", failure.log},
          {"folder", failure.folder},
          {"repeat", failure.repeat},
          {"signature", failure.signature},
          {"row", failure.row},
          {"text", failure.text},
          {"count", failure.count},
          {"known", text_or_null(failure.why_known)},
          {"scenario", failure.scenario}};
}

}  // namespace

const Tried::Failure* Tried::first_new() const {
  const auto found = std::ranges::find_if(failures, &Failure::is_new);
  return found == failures.end() ? nullptr : &*found;
}

Tried::Failure* Tried::failure_with(std::string_view signature) {
  const auto found = std::ranges::find(failures, signature, &Failure::signature);
  return found == failures.end() ? nullptr : &*found;
}

std::string_view Tried::Trend::word() const {
  return is == Is::fresh ? "new" : is == Is::seen_again ? "seen again" : "not seen";
}

std::vector<std::string> Tried::Tested::kinds_of_fault() const {
  std::vector<std::string> kinds;
  kinds.reserve(faults.size());
  for (const auto& [kind, count] : faults) kinds.push_back(kind);
  return kinds;
}

void Tried::Tested::add(const Tested& other) {
  for (const auto counts : {&Tested::faults, &Tested::actions, &Tested::checks})
    for (const auto& [name, count] : other.*counts) (this->*counts)[name] += count;
}

void Tried::add(const Tried& other) {
  for (const auto& [signature, run] : other.first_runs) first_runs.try_emplace(signature, runs + run);
  tested.add(other.tested);
  runs += other.runs;
  for (const Failure& failure : other.failures)
    if (Failure* const same = failure_with(failure.signature))
      same->count += failure.count;
    else
      failures.push_back(failure);
  for (const auto& [signature, count] : other.warnings) warnings[signature] += count;
  if (!coverage) coverage = other.coverage;
  if (!coverage || !other.coverage) return;

  for (const std::string& check : other.coverage->checks)
    if (std::ranges::count(coverage->checks, check) == 0) coverage->checks.push_back(check);
  intersect(coverage->gaps, other.coverage->gaps);
  intersect(coverage->undecided, other.coverage->undecided);
}

std::string to_json(const Tried& tried) {
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const Tried::Row& row : tried.rows)
    rows.push_back({{"name", row.name},
                    {"result", word_of(row.end)},
                    {"text", row.text},
                    {"signature", text_or_null(row.signature)},
                    {"brief", row.brief},
                    {"scenario", text_or_null(row.scenario)},
                    {"repeat", text_or_null(row.repeat)}});
  const Tried::Failure* const first = tried.first_new();
  return json_text(
      {{"schema", "hearsay/try/1"},
       {"command", tried.command},
       {"program", tried.program},
       {"seed", tried.seed},
       {"verdict", verdict::to_string(tried.verdict)},
       {"runs", tried.runs},
       {"rows", rows},
       {"maelstrom", tried.figures ? maelstrom_object(*tried.figures) : nlohmann::ordered_json()},
       {"failure", first == nullptr ? nlohmann::ordered_json() : failure_object(*first)},
       {"failures", array_of(tried.failures, failure_object)},
       {"warnings", tried.warnings},
       {"coverage", tried.coverage ? coverage_object(tried) : nlohmann::ordered_json()},
       {"tested",
        {{"faults", tried.tested.faults},
         {"actions", tried.tested.actions},
         {"checks", tried.tested.checks}}},
       {"first_runs", tried.first_runs},
       {"options", tried.options},
       {"build", tried.build},
       {"nights", array_of(tried.trends, trend_object)}});
}

std::string to_markdown(const Tried& tried) {
  std::string text = fmt::format("### {}: {}\n\n", markdown_text(printable(tried.program)),
                                 verdict::to_string(tried.verdict));
  Table rows({{"test", Align::left}, {"result", Align::left}, {"what was seen", Align::left}});
  for (const Tried::Row& row : tried.rows)
    rows.add({printable(row.name), word_of(row.end), printable(row.text)});
  text += rows.markdown();
  Table trends({{"signature", Align::left}, {"in all nights", Align::left}, {"", Align::left}});
  for (const Tried::Trend& trend : tried.trends)
    trends.add({printable(trend.signature), std::string(trend.word()), trend.text});
  if (!tried.trends.empty()) text += '\n' + trends.markdown();
  for (const Tried::Failure& failure : tried.failures)
    if (failure.is_new()) text += markdown_block(about_failure(failure));
  return text;
}

TestSuite test_suite(const Tried& tried) {
  TestSuite suite = {.name = tried.command + " " + tried.program,
                     .file = "",
                     .properties = {{"seed", std::to_string(tried.seed)}}};
  std::map<std::string, std::string> details;  // for the first row with each signature
  for (const Tried::Failure& failure : tried.failures) details[failure.signature] = about_failure(failure);
  std::map<std::string, int> names;
  for (const Tried::Row& row : tried.rows) {
    TestCase each = {
        .name = row.name.empty() ? "warning" : row.name, .message = row.text, .details = row.text + '\n'};
    if (row.end == RowEnd::warning) each.end = TestCase::End::warned;
    if (row.end == RowEnd::untested) {
      const bool decides = tried.verdict == verdict::Verdict::inconclusive;
      each.end = decides ? TestCase::End::error : TestCase::End::skipped;
      each.type = "inconclusive";
    }
    if (row.end == RowEnd::failed) {
      each.end = TestCase::End::fail;
      each.type = "fail";
      each.details += std::exchange(details[row.signature], "");
      if (++names[row.name] > 1) each.name += ": " + row.signature;
    }
    suite.cases.push_back(std::move(each));
  }
  return suite;
}

}  // namespace hearsay::report
