#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <pugixml.hpp>
#include <sstream>

#include "report/notes_text.hpp"
#include "report/test_suite.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {
namespace {

using End = TestCase::End;

/// Makes names unique by appending " (2)", " (3)" and so on to duplicates.
class Names {
 public:
  std::string unique_name(const std::string& name) {
    std::string given = name;
    while (taken_[given]++ > 0) given = fmt::format("{} ({})", name, ++copies_[name] + 1);
    return given;
  }

 private:
  std::map<std::string, int> taken_;
  std::map<std::string, int> copies_;
};

void set(pugi::xml_node node, const char* name, const std::string& value) {
  node.append_attribute(name).set_value(xml_text(value).c_str());
}

void add_text(pugi::xml_node parent, const char* name, const std::string& text) {
  if (!text.empty()) parent.append_child(name).text().set(xml_text(text).c_str());
}

void add_properties(pugi::xml_node node, const TestSuite& suite) {
  pugi::xml_node properties = node.append_child("properties");
  for (const auto& [name, value] : suite.properties) {
    pugi::xml_node property = properties.append_child("property");
    set(property, "name", name);
    set(property, "value", value);
  }
}

/// Adds the element for the test's result. The details go into its text, since GitLab ignores its attributes.
/// Jenkins shows both.
void add_end(pugi::xml_node node, const TestCase& test) {
  if (test.end == End::pass || test.end == End::warned) return add_text(node, "system-out", test.details);
  pugi::xml_node end = node.append_child(test.end == End::fail    ? "failure"
                                         : test.end == End::error ? "error"
                                                                  : "skipped");
  set(end, "type", test.type);
  set(end, "message", test.message);
  end.text().set(xml_text(test.details).c_str());
}

std::string count(const TestSuite& suite, End end) {
  return fmt::to_string(std::ranges::count(suite.cases, end, &TestCase::end));
}

std::string seconds(double value) { return fmt::format("{:.3f}", value); }

/// Adds the suite's test cases. Some CI systems sum the times of the cases, and others read the time of the
/// suite. So if the cases have no individual times, the first one gets the time of the whole suite.
void add_cases(pugi::xml_node node, const TestSuite& suite) {
  Names names;
  const bool has_own_times =
      std::ranges::any_of(suite.cases, [](const TestCase& each) { return each.seconds.has_value(); });
  std::optional<double> time = has_own_times ? 0 : suite.seconds;
  for (const TestCase& test : suite.cases) {
    pugi::xml_node shown = node.append_child("testcase");
    set(shown, "classname", suite.name);
    set(shown, "name", names.unique_name(test.name));
    if (time) set(shown, "time", seconds(test.seconds.value_or(*time)));
    if (time) time = 0;
    add_end(shown, test);
  }
}

/// Appends the notes that have no test case to the details of the `first` case, since GitLab shows nothing
/// outside of test cases.
void add_notes(const Notes& notes, TestCase& first) {
  for (const Note& note : notes)
    if (!note.has_case && !first.details.contains(note.text))
      first.details += fmt::format("{} {}\n", mark_of(note.level), note.sentence());
}

void add_suite(pugi::xml_node root, const TestSuite& suite) {
  pugi::xml_node node = root.append_child("testsuite");
  set(node, "name", suite.name);
  set(node, "tests", fmt::to_string(suite.cases.size()));
  set(node, "failures", count(suite, End::fail));
  set(node, "errors", count(suite, End::error));
  set(node, "skipped", count(suite, End::skipped));
  if (suite.seconds) set(node, "time", seconds(*suite.seconds));
  set(node, "file", suite.file);
  add_properties(node, suite);
  add_cases(node, suite);
  add_text(node, "system-out", suite.out);
}

}  // namespace

std::string junit_xml(std::vector<TestSuite> suites, const Conclusion& conclusion) {
  pugi::xml_document document;
  pugi::xml_node declaration = document.append_child(pugi::node_declaration);
  set(declaration, "version", "1.0");
  set(declaration, "encoding", "UTF-8");
  pugi::xml_node root = document.append_child("testsuites");
  set(root, "name", "hearsay");
  Names names;
  for (std::size_t part = 0; TestSuite& suite : suites) {
    const Notes notes = conclusion.notes_on(part++);
    suite.out.insert(0, text_of_notes(notes, {}));
    if (!suite.cases.empty()) add_notes(notes, suite.cases.front());
    suite.name = names.unique_name(suite.name);
    add_suite(root, suite);
  }
  std::ostringstream text;
  document.save(text, "  ");
  return text.str();
}

}  // namespace hearsay::report
