#include "checks/request_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/text.hpp"

namespace hearsay::checks {
namespace {

/// The prefix of the statistic of a request. The statistic is 1 if the request has succeeded in the run, and
/// 0 if not.
constexpr std::string_view kSuccessPrefix = "succeeds.";

std::string name_of_success(std::string_view key) { return fmt::format("{}{}", kSuccessPrefix, key); }

}  // namespace

void note_request_succeeded(metrics::ProgramResult& run_result, std::string_view key) {
  run_result.requests[std::string(key)] = true;
  run_result.measure(name_of_success(key)).add(1);
}

void note_request_failed(metrics::ProgramResult& run_result, std::string_view key, std::string why) {
  run_result.measure(name_of_success(key)).add(0);
  run_result.worst_cases.push_back({name_of_success(key), std::move(why)});
}

std::map<std::string, std::string> broken_requests(const metrics::ProgramResult& run_result) {
  std::map<std::string, std::int64_t> successes;
  for (const metrics::StatsByMetric& run : run_result.stats)
    for (const auto& [name, stats] : run)
      if (name.starts_with(kSuccessPrefix)) successes[name] += stats.sum;
  std::map<std::string, std::string> broken;
  for (const auto& [name, count] : successes) {
    if (count > 0) continue;
    const std::string key = name.substr(kSuccessPrefix.size());
    const auto why =
        std::ranges::find(run_result.worst_cases, name, &metrics::ProgramResult::WorstCase::metric);
    // A store keeps the statistic, but not the reason for the failure.
    broken[key] =
        why != run_result.worst_cases.end() ? why->text : quote(key) + " in [nodes] never succeeded";
  }
  return broken;
}

}  // namespace hearsay::checks
