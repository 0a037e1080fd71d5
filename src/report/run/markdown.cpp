#include <fmt/format.h>

#include "base/unicode.hpp"
#include "report/markdown.hpp"
#include "report/notes_text.hpp"
#include "report/run/result_tables.hpp"

namespace hearsay::report {
namespace {

std::string list(const std::vector<std::string>& sentences) {
  std::string text;
  for (const std::string& sentence : sentences) text += "- " + markdown_text(sentence) + '\n';
  return text.empty() ? "" : '\n' + text;
}

std::string heading(const scenario::Scenario& scenario, std::string_view end) {
  return fmt::format("\n### {}: {}\n", markdown_text(printable(scenario.name)), end);
}

std::string how_to_repeat(const std::string& command) {
  return command.empty() ? "" : "\nTo reproduce:\n" + markdown_code(command);
}

Table descriptions_of(const Result& result) {
  Table table({{"fault", Align::left}, {"what it does", Align::left}});
  for (const metrics::FaultHits& fault : result.outcome.faults)
    table.add({printable(fault.name), printable(description_of(fault, result))});
  return table;
}

std::string section(const Result& result) {
  const verdict::ScenarioResult& evaluation = result.evaluation;
  std::string text = heading(result.scenario, verdict::to_string(evaluation.verdict));
  if (!evaluation.expectations.empty()) text += '\n' + expectations_of(result).markdown();
  if (!result.scenario.faults.empty()) text += '\n' + descriptions_of(result).markdown();
  if (!result.outcome.faults.empty()) text += '\n' + faults_of(result.outcome).markdown();
  return text + list(lost_versions(result.outcome)) + how_to_repeat(result.command);
}

std::string section(const MissingResult& missing) {
  if (missing.why.empty()) return heading(missing.scenario, "not run");
  return heading(missing.scenario, "no result") + how_to_repeat(missing.command);
}

}  // namespace

std::string to_markdown(const Results& results, const WriteContext& context) {
  std::string text = markdown_of(context.conclusion);
  if (!results.results.empty()) text += '\n' + summary_of(results.results, results.missing, {}).markdown();
  for (const Result& result : results.results) text += section(result);
  for (const MissingResult& missing : results.missing) text += section(missing);
  return text;
}

}  // namespace hearsay::report
