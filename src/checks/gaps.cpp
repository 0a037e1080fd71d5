#include "checks/gaps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/formatting.hpp"

namespace hearsay::checks {
namespace {

std::string name_of_gap(std::string_view metric, GapCount::Kind kind) {
  return fmt::format("{}.{}", kind == GapCount::Kind::tolerated ? "tolerated" : "unchecked", metric);
}

std::uint64_t sum_of_gaps(const std::string& name, const metrics::ProgramResult& run_result) {
  std::uint64_t sum = 0;
  for (const metrics::StatsByMetric& run : run_result.stats)
    if (const auto gaps = run.find(name); gaps != run.end())
      sum += static_cast<std::uint64_t>(gaps->second.sum);
  return sum;
}

}  // namespace

void GapCount::report(metrics::ProgramResult& run_result) const {
  if (count_ == 0) return;
  const std::string name = name_of_gap(metric_, kind_);
  run_result.measure(name).add(static_cast<std::int64_t>(count_));
  if (!example_.empty()) run_result.worst_cases.push_back({name, example_});
}

Gaps gaps_of(std::string_view metric, const metrics::ProgramResult& run_result) {
  Gaps gaps = {sum_of_gaps(name_of_gap(metric, GapCount::Kind::tolerated), run_result),
               sum_of_gaps(name_of_gap(metric, GapCount::Kind::unchecked), run_result)};
  for (const metrics::Finding& each : run_result.findings)
    gaps.tolerated += each.tolerated && !each.metric.empty() && each.tolerated->metric == metric ? 1U : 0U;
  return gaps;
}

std::string gaps_in_words(const scenario::MetricSpec& metric, const metrics::ProgramResult& run_result,
                          bool has_examples) {
  const auto example = [&](GapCount::Kind kind) -> std::string {
    const auto first = std::ranges::find(run_result.worst_cases, name_of_gap(metric.name, kind),
                                         &metrics::ProgramResult::WorstCase::metric);
    return !has_examples || first == run_result.worst_cases.end() ? "" : fmt::format(" ({})", first->text);
  };
  const std::string runs =
      run_result.stats.size() > 1 ? " in " + format_count(run_result.stats.size(), "run") : "";
  const Gaps gaps = gaps_of(metric.name, run_result);
  std::string text;
  if (gaps.tolerated > 0) {
    const std::string count = format_count(gaps.tolerated, metric.item) + runs;
    text = (metric.breach.empty() ? "Hearsay tolerates " + count
                                  : fmt::format("{} {}, which is tolerated", metric.breach, count)) +
           example(GapCount::Kind::tolerated);
  }
  if (gaps.unchecked > 0)
    text += fmt::format("{}this check leaves out {}{}{}", text.empty() ? "" : "; ",
                        format_count(gaps.unchecked, metric.item), runs, example(GapCount::Kind::unchecked));
  return text;
}

}  // namespace hearsay::checks
