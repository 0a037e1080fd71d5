#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "report/metric_cells.hpp"
#include "report/report.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

std::vector<std::string> row(const Result& result, const std::string& name, const TextStyle& style) {
  const metrics::Outcome& outcome = result.outcome;
  const metrics::Summary summary = metrics::summarize(outcome);
  const verdict::Verdict verdict = result.evaluation.verdict;
  return {coloured(verdict, verdict::to_string(verdict), style),
          name,
          outcome.world,
          fmt::to_string(outcome.runs),
          committed_cell(summary.committed, summary.published, summary.never_entered),
          share_cell(verdict::CommitRate(outcome).value()),
          latency_cell(summary, 0.5, result.scenario.publish.deadline),
          latency_cell(summary, 0.99, result.scenario.publish.deadline),
          fmt::to_string(outcome.messages.sent)};
}

}  // namespace

Table summary_of(const std::vector<Result>& results, const std::vector<MissingResult>& missing,
                 const TextStyle& style) {
  Table table({{"verdict", Align::left},
               {"scenario", Align::left},
               {"world", Align::left, 7},
               {"runs", Align::right, 5},
               {"committed", Align::right},
               {"rate", Align::right},
               {"p50", Align::right, 4},
               {"p99", Align::right, 3},
               {"messages", Align::right, 6}});
  std::map<std::string, std::set<std::string>> files;
  for (const Result& result : results) files[result.scenario.name].insert(result.scenario.file);
  for (const MissingResult& each : missing) files[each.scenario.name].insert(each.scenario.file);
  const auto name_of = [&](const scenario::Scenario& scenario) {
    return printable(files[scenario.name].size() > 1 ? scenario.file : scenario.name);
  };
  for (const Result& result : results) table.add(row(result, name_of(result.scenario), style));
  for (const MissingResult& each : missing)
    table.add({coloured(verdict::Verdict::inconclusive, each.why.empty() ? "not run" : "no result", style),
               name_of(each.scenario), each.scenario.world, "0", "-", "-", "-", "-", "-"});
  return table;
}

std::string summary_table(const std::vector<Result>& results, const TextStyle& style,
                          const std::vector<MissingResult>& missing) {
  return summary_of(results, missing, style).text("", style.width);
}

std::string counts_in_words(const Results& results) {
  const auto count = [&](verdict::Verdict wanted) {
    return std::ranges::count_if(results.results,
                                 [wanted](const Result& each) { return each.evaluation.verdict == wanted; });
  };
  const auto failed = count(verdict::Verdict::fail);
  std::string text = fmt::format("{} of {} {}", failed > 0 ? failed : count(verdict::Verdict::pass),
                                 format_count(results.results.size() + results.missing.size(), "scenario"),
                                 failed > 0 ? "failed" : "passed");
  if (const auto undecided = count(verdict::Verdict::inconclusive); undecided > 0)
    text += fmt::format("; {} inconclusive", undecided);
  if (!results.missing.empty()) text += fmt::format("; {} without a result", results.missing.size());
  return text;
}

}  // namespace hearsay::report
