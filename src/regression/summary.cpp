#include "regression/summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/median.hpp"
#include "base/rounded.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "regression/amounts.hpp"
#include "regression/metrics.hpp"

namespace hearsay::regression {

std::vector<std::string> summary_of(const Samples& samples) {
  std::vector<std::string> lines;
  if (samples.runs() == 0) return lines;
  if (const double rate = fraction_metric("", Kind::rate, {}, {&samples.committed, samples.versions}).now;
      !std::isnan(rate))
    lines.push_back("commit rate: " + rounded_share(rate));
  for (const auto& [name, share] : kLatencyPercentiles)
    if (const auto pace = samples.pace.find(name); !lines.empty())
      lines.push_back(fmt::format(
          "latency {}: {}", name,
          pace == samples.pace.end() ? "too few commits" : rounded_duration(pace->second.latency)));
  if (!samples.sent.empty())
    lines.push_back("messages per run: " + rounded_number(mean_of_runs(samples.sent)));
  for (const checks::MetricSpec* metric : checks::metric_specs()) {
    const auto row = samples.named.find(std::string(metric->name));
    if (row == samples.named.end() || metric->counts_findings()) continue;
    Samples::PerRun values = row->second;
    std::erase(values, kNotEvaluated);
    if (values.empty() || std::ranges::max(values) == 0) continue;
    const auto median = static_cast<Duration>(upper_median(values));
    lines.push_back(metric->unit != checks::MetricSpec::Unit::time
                        ? fmt::format("{}, mean: {}", metric->plain, rounded_number(mean_of_runs(values)))
                        : fmt::format("{}, median: {}", metric->plain,
                                      median == kNever ? "never" : rounded_duration(median)));
    if (const auto never = std::ranges::count(values, static_cast<std::uint64_t>(kNever)); never > 0)
      lines.back() += fmt::format("; never in {} of {} runs", never, values.size());
  }
  if (samples.findings)
    for (const auto& [signature, row] : *samples.findings)
      lines.push_back(
          fmt::format("{}: in {} of {} runs", signature, std::ranges::count(row, 1U), row.size()));
  return lines;
}

}  // namespace hearsay::regression
