#include <fmt/format.h>
#include <map>
#include <set>

#include "base/unicode.hpp"
#include "report/test_suite.hpp"

namespace hearsay::report {
namespace {

using End = TestCase::End;

/// Percent-encodes the characters in `special`, as GitHub Actions workflow commands require. A message must
/// encode line breaks and "%", and a property also its delimiters.
std::string escaped(std::string_view text, std::string_view special) {
  std::string out;
  for (const char letter : printable(text, "\r\n")) {
    if (!special.contains(letter))
      out += letter;
    else
      out += fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  }
  return out;
}

std::string message(std::string_view text) { return escaped(text, "%\r\n"); }

std::string property(std::string_view text) { return escaped(text, "%\r\n:,"); }

std::string place(const Location& where) {
  if (where.file.empty()) return "";
  std::string text = "file=" + property(where.file);
  if (where.line > 0) text += fmt::format(",line={},col={}", where.line, where.column);
  return text + ",";
}

std::string command(std::string_view name, const Location& where, std::string_view title,
                    std::string_view text) {
  return fmt::format("::{} {}title={}::{}\n", name, place(where), property(title), message(text));
}

}  // namespace

std::string annotations(const std::vector<TestSuite>& suites, const Conclusion& conclusion) {
  std::string text;
  std::set<std::string> shown;
  for (const TestSuite& suite : suites)
    for (const TestCase& test : suite.cases)
      if (test.end != End::pass && test.end != End::skipped) {
        text +=
            command(test.end == End::warned || test.type == "inconclusive" ? "warning" : "error", test.where,
                    suite.name, fmt::format("{}: {}: {}", test.name, test.type, test.message));
        shown.insert(test.message);
      }
  std::map<Level, std::string> others;
  for (const Note& note : conclusion.notes)
    if (!note.has_case && !shown.contains(note.text)) {
      std::string& lines = others[note.level];
      lines += (lines.empty() ? "" : "\n") + note.sentence();
    }
  for (const auto& [level, lines] : others)
    text += command(level == Level::failure       ? "error"
                    : level == Level::not_checked ? "notice"
                                                  : "warning",
                    {}, "hearsay", lines);
  return text;
}

std::string annotations(const InputError& error) {
  std::string text;
  for (const InputProblem& problem : error.problems()) {
    const bool of_an_option = problem.where.file.starts_with("--");
    text += of_an_option ? command("error", {}, "hearsay", to_string(problem.where) + ": " + problem.what)
                         : command("error", problem.where, "hearsay", problem.what);
  }
  return text;
}

std::string annotation(std::string_view what) { return command("error", {}, "hearsay", what); }

}  // namespace hearsay::report
