#include "report/tried.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/unicode.hpp"
#include "report/markdown.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

using RowEnd = Tried::Row::End;

const char* word_of(RowEnd end) {
  constexpr std::array kWords = {"passed", "failed", "untested", "warning"};
  return kWords.at(static_cast<std::size_t>(end));
}

std::string about_failure(const Tried& tried) {
  std::string text;
  for (const auto* lines : {&tried.thresholds, &tried.story, &tried.log})
    if (!lines->empty()) text += fmt::format("{}\n\n", fmt::join(*lines, "\n"));
  if (!tried.folder.empty()) text += fmt::format("logs, messages and the page: {}\n", tried.folder);
  if (!tried.repeat.empty()) text += fmt::format("to repeat: {}\n", tried.repeat);
  return printable(text, "\n\t");
}

}  // namespace

std::string to_json(const Tried& tried) {
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const Tried::Row& row : tried.rows)
    rows.push_back({{"name", row.name}, {"result", word_of(row.end)}, {"text", row.text}});
  nlohmann::ordered_json failure;
  if (tried.verdict == verdict::Verdict::fail)
    failure = {{"kind", tried.kind}, {"thresholds", tried.thresholds}, {"story", tried.story},
               {"log", tried.log},   {"folder", tried.folder},         {"repeat", tried.repeat}};
  return json_text(
      {{"schema", "hearsay/try/1"},
       {"command", tried.command},
       {"program", tried.program},
       {"seed", tried.seed},
       {"verdict", verdict::to_string(tried.verdict)},
       {"runs", tried.runs},
       {"rows", rows},
       {"maelstrom", tried.figures ? maelstrom_object(*tried.figures) : nlohmann::ordered_json()},
       {"failure", failure}});
}

std::string to_markdown(const Tried& tried) {
  std::string text = fmt::format("### {}: {}\n\n", markdown_text(printable(tried.program)),
                                 verdict::to_string(tried.verdict));
  text += markdown_line({"test", "result", "what was seen"}) +
          markdown_rule({Align::left, Align::left, Align::left});
  for (const Tried::Row& row : tried.rows)
    text += markdown_line({printable(row.name), word_of(row.end), printable(row.text)});
  const std::string failure = about_failure(tried);
  return failure.empty() ? text : text + markdown_block(failure);
}

TestSuite test_suite(const Tried& tried) {
  TestSuite suite = {.name = tried.command + " " + tried.program,
                     .file = "",
                     .properties = {{"seed", std::to_string(tried.seed)}}};
  std::string details = about_failure(tried);  // of the first row that failed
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
      each.details += std::exchange(details, "");
    }
    suite.cases.push_back(std::move(each));
  }
  return suite;
}

}  // namespace hearsay::report
