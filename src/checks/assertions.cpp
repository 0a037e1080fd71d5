// Checks the assertions in the user's program. The program reports them as lines of JSON, in the format of
// the Antithesis SDKs.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "base/formatting.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/unobserved.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

constexpr std::size_t kMaxDepthOfAssertion = 100;

/// Returns the "details" value of an assertion, and replaces it by null in `line`. The value may be invalid
/// JSON, which would make the whole line unreadable: Python writes NaN, and C++ writes inf.
std::string cut_details(std::string& line) {
  static const scenario::Pattern key(R"(("details"\s*:\s*))");
  const auto found = key.groups_in(line);
  if (found.empty()) return "";
  const auto begin = static_cast<std::size_t>(found.front()[0].end() - std::string_view(line).begin());
  std::string details = line.substr(begin, extent_of_json(std::string_view(line).substr(begin)).size);
  line.replace(begin, details.size(), "null");
  const auto parsed = nlohmann::json::parse(
      extent_of_json(details).depth > kMaxDepthOfAssertion ? "" : details, nullptr, false);
  return parsed.is_discarded() ? details : parsed.empty() ? "" : parsed.dump();
}

/// Whether the scenario is a regression test with an explicit expectation on assertions. Such a test may pass
/// without any assertion line: a program may report only the assertions that fail, and so writes none once it
/// is fixed.
bool guards_an_assertion(const scenario::Scenario& scenario) {
  const scenario::Expectation* const own = scenario::expectation_on(kViolations, scenario);
  return scenario::is_regression_test(scenario) && own != nullptr &&
         own->source == scenario::Expectation::Source::written;
}

class Assertions final : public Check {
 public:
  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    const auto* line = std::get_if<history::Assertion>(&record);
    if (line == nullptr || trimmed(line->line).empty()) return;
    std::string text(line->line);
    const std::string details = cut_details(text);
    const Json all = extent_of_json(text).depth > kMaxDepthOfAssertion
                         ? Json()
                         : Json::parse(printable(text, "\t\r"), nullptr, false);

    // The SDKs also write other kinds of lines.
    if (all.is_object() && !all.contains("antithesis_assert")) return;
    try {
      take(all.at("antithesis_assert"), details, *line);
    } catch (const Json::exception&) {
      mark_inconclusive(*line,
                        R"(that Hearsay cannot read (it needs JSON with "message" and "condition"): )" +
                            quoted_output(line->line));
    }
  }

  void finish(metrics::ProgramResult& found) const override {
    if (!has_any_ && !guards_an_assertion(scenario_))
      found.cannot_evaluate(kViolations, "no node wrote an assertion");
    found.sometimes = sometimes_;
  }

 private:
  using Json = nlohmann::json;

  /// Evaluates one assertion line. A line with "hit": false only declares its assertion.
  void take(const Json& assertion, const std::string& details, const history::Assertion& line) {
    constexpr std::size_t kKeptOfMessage = 400;
    const std::string whole = assertion.at("message").get<std::string>();
    const std::string message = whole.substr(0, kKeptOfMessage);
    const std::string type = lower_case(assertion.value("assert_type", "always"));
    const bool is_hit = assertion.value("hit", true);
    const bool is_place = type == "reachability";
    has_any_ = true;
    if (!is_place && type != "always" && type != "sometimes")
      return mark_inconclusive(line, "of the unknown type " + quoted_output(type));
    const bool holds = is_hit && (is_place || assertion.at("condition").get<bool>());
    if (type == "sometimes" || (is_place && assertion.value("must_hit", false))) {
      sometimes_[message] |= holds;
    } else if (is_hit && holds == is_place && messages_.insert(unmasked(whole)).second) {
      metrics::Finding finding = finding_of(assertion, details, message, is_place, line);
      finding.mark = unmasked(whole);
      run_result_.add(kViolations, std::move(finding));
    }
  }

  metrics::Finding finding_of(const Json& assertion, const std::string& details, const std::string& message,
                              bool is_place, const history::Assertion& line) const {
    const auto field = [](const Json& object, const char* key) {
      const auto found = object.is_object() ? object.find(key) : object.end();
      return found == object.end() ? Json() : *found;
    };
    std::string text = fmt::format(
        "node {} {} {} {}", line.node, is_place ? "reached code marked unreachable" : "broke the assertion",
        quoted_output(message), history_.has_begun() ? "at " + format_time(line.at) : "while it started");
    const Json place = field(assertion, "location");
    if (const Json file = field(place, "file"); file.is_string()) {
      const Json number = field(place, "begin_line");
      text += ", in " + quoted_output(std::filesystem::path(file.get<std::string>()).filename().string() +
                                      (number.is_number() ? ":" + number.dump() : ""));
    }
    if (!details.empty()) text += ", with " + quoted_output(details);
    return {.text = text,
            .kind = {"assertion", "a program should keep its own assertions"},
            .node = line.node,
            .at = history_.has_begun() ? line.at : 0};
  }

  void mark_inconclusive(const history::Assertion& line, const std::string& why) {
    note_unobserved(run_result_, scenario_, kViolations,
                    fmt::format("node {} wrote an assertion {}", line.node, why));
  }

  std::set<std::string> messages_;  // The messages of the failed assertions that have been reported.
  std::map<std::string, bool> sometimes_;
  bool has_any_ = false;
};

}  // namespace

Kind assertions() {
  return {
      .name = "assertions",
      .metrics = {{.name = kViolations,
                   .meaning =
                       "failed assertions of the program, including \"unreachable\" ones that were reached",
                   .plain = "no assertion fails",
                   .priority = 10,
                   .title = "Node {node} fails an assertion",
                   .is_optional = true}},
      .applies = [](const scenario::Scenario&) { return true; },
      .make = make<Assertions>,
      .subject = "assertions"};
}

}  // namespace hearsay::checks
