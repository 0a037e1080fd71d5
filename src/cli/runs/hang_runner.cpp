#include "cli/runs/hang_runner.hpp"

#include <algorithm>
#include <utility>

#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::cli {

std::set<std::string> hangs_in(const runner::Runs& run) {
  std::set<std::string> all;
  if (run.outcome && run.outcome->programs)
    for (const metrics::Finding& finding : run.outcome->programs->findings)
      if (finding.kind.name == checks::kHang.name) all.insert(checks::signature_of(finding));
  return all;
}

void HangRunner::run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                          runner::RunWatcher& watch) {
  const bool has_short_limit = !confirmed_.empty();
  std::vector<scenario::Scenario> limited = scenarios;
  for (scenario::Scenario& each : limited) each.plan.limits.has_short_hangs = has_short_limit;
  const auto confirm = [&](std::size_t index, runner::Runs run) {
    runner::RunWatcher unwatched;
    if (has_short_limit && !std::ranges::includes(confirmed_, hangs_in(run)))
      run = next_.run({scenarios[index]}, unwatched);
    confirmed_.insert_range(hangs_in(run));
    return take(index, std::move(run));
  };
  next_.run_each(limited, confirm, watch);
}

}  // namespace hearsay::cli
