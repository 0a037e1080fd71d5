#include <fmt/format.h>

#include "base/unicode.hpp"
#include "results/report/figures.hpp"
#include "results/report/report.hpp"
#include "results/report/result_tables.hpp"
#include "results/verdict/rates.hpp"

namespace hearsay::report {
namespace {

std::vector<std::string> row(const Result& result, const TextStyle& style) {
  const measure::Outcome& outcome = result.outcome;
  const measure::Summary summary = measure::summarize(outcome);
  const verdict::Verdict verdict = result.judgement.verdict;
  return {coloured(verdict, verdict::to_string(verdict), style),
          printable(result.scenario.name),
          outcome.world,
          fmt::to_string(outcome.runs),
          committed_cell(summary.committed, summary.published, summary.never_entered),
          share_cell(verdict::CommitRate(outcome).value()),
          latency_cell(summary, 0.5),
          latency_cell(summary, 0.99),
          fmt::to_string(outcome.messages.sent)};
}

}  // namespace

Table summary_of(const std::vector<Result>& results, const TextStyle& style) {
  Table table({{"verdict", Align::left},
               {"scenario", Align::left},
               {"world", Align::left, 7},
               {"runs", Align::right, 5},
               {"committed", Align::right},
               {"rate", Align::right},
               {"p50", Align::right, 4},
               {"p99", Align::right, 3},
               {"sent", Align::right, 6}});
  for (const Result& result : results) table.add(row(result, style));
  return table;
}

std::string summary_table(const std::vector<Result>& results, const TextStyle& style) {
  return summary_of(results, style).text("", style.width);
}

}  // namespace hearsay::report
