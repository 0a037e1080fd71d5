#include "tools/study/changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "cli/print.hpp"
#include "compare/compare.hpp"
#include "compare/relative_result.hpp"
#include "regression/decide.hpp"
#include "regression/samples.hpp"
#include "runner/parallel_for.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "runner/runner.hpp"
#include "verdict/beta.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::study {
namespace {

constexpr double kSurprise = 1e-5;  // counts rarer than this fail the study

// Few nodes and rounds, so that a run takes only some ten microseconds, and results vary much by chance.
constexpr const char* kSmall = R"(
world = "sim"
cluster.nodes = 5
gossip = { fanout = 2, rounds = 2, interval = "100ms" }
publish = { versions = 4, interval = "50ms", deadline = "2s" }
network.latency = "5ms..50ms"
fault = [{ name = "loss", kind = "drop", probability = "25%" },
         { name = "copies", kind = "duplicate", probability = 0.2 }]
)";

constexpr const char* kCluster = R"(
world = "sim"
cluster.nodes = 30
gossip.interval = "1s"
[publish]
versions = 20
[network]
latency = "20ms"
[[fault]]
name = "loss"
kind = "drop"
probability = "30%"
[[fault]]
name = "copies"
kind = "duplicate"
probability = "5%"
[[fault]]
name = "crash"
kind = "kill"
nodes = { count = 2 }
at = "5s"
restart_after = "2s"
[[fault]]
name = "nap"
kind = "pause"
nodes = { count = 3 }
at = "8s"
for = "1s"
[[fault]]
name = "split"
kind = "partition"
between = ["0..9", "*"]
at = "12s"
for = "2s"
[[expect]]
that = "commit_latency.p99 <= 20s"
)";

struct Planted {
  const char* setting;
  bool worse;
};

// Faster rounds are worse here: a version whose rounds are over before a partition heals is lost. Less
// loss, a larger fanout and more rounds are worse, too: they send more messages, and no gain pays for that.
constexpr Planted kPlanted[] = {
    {"fault.loss.probability=50%", true},
    {"fault.loss.probability=10%", true},
    {"gossip.fanout=2", true},
    {"gossip.fanout=4", true},
    {"gossip.rounds=3", true},
    {"gossip.rounds=6", true},
    {"gossip.interval=1500ms", true},
    {"gossip.interval=500ms", true},
    {"network.latency=800ms", true},
    {"network.latency=1ms", false},
    {"fault.crash.nodes={ count = 20 }", true},
    {"fault.crash.nodes={ count = 1 }", false},
    {"fault.crash.restart_after=20s", true},
    {"fault.crash.restart_after=500ms", false},
    {"fault.nap.for=12s", true},
    {"fault.nap.for=200ms", false},
    {"fault.split.for=12s", true},
    {"fault.split.for=500ms", false},
    {"fault.copies.probability=60%", true},
    {"fault.copies.probability=1%", false},
    {"seed=100001", false},
    {"gossip.first=at-once", true},
    {"publish.fanout=1", true},
    {"publish.fanout=6", false},
    {"fault.loss.probability=70%", true},
    {"network.latency=21ms", false},
    {"gossip.rounds=2", true},
    {"fault.nap.nodes={ count = 4 }", false},
    {"gossip.interval=4s", true},
    {"gossip.interval=1050ms", false},
};

metrics::Outcome outcome_of(const scenario::Scenario& scenario, std::uint32_t runs, std::uint32_t jobs) {
  runner::LocalRunner local(jobs);
  return runner::run_merged(local, scenario, runs).value();
}

std::vector<std::string> worse(const scenario::Scenario& before, const metrics::Outcome& then,
                               const scenario::Scenario& now, const metrics::Outcome& today, double error) {
  const regression::Samples figures = regression::samples_of(before, then);
  std::vector<std::string> all;
  for (const regression::Change& change :
       regression::compare(figures, {now, today, verdict::evaluate(now, today)},
                           {error / static_cast<double>(regression::parts_of_error(figures, today)),
                            regression::rules_of(now)}))
    if (change.is_worse()) all.push_back(change.name);
  return all;
}

/// Allows a hundred times the error of real checks, so that fewer checks are enough for a result.
bool errs_no_more(std::uint32_t checks) {
  constexpr std::uint32_t kRuns = 60;
  constexpr double kError = 100 * regression::kFalseAlarm;
  scenario::Scenario scenario = runner::load_text(kSmall, "small.toml", {});
  std::vector<char> alarms(checks);
  runner::parallel_for(checks, 1, [&](std::size_t check) {
    scenario::Scenario before = scenario;
    scenario::Scenario now = scenario;
    before.seed = 1 + 2 * check * kRuns;
    now.seed = before.seed + kRuns;
    alarms[check] =
        worse(before, outcome_of(before, kRuns, 1), now, outcome_of(now, kRuns, 1), kError).empty() ? 0 : 1;
  });
  const auto count = static_cast<std::uint64_t>(std::ranges::count(alarms, 1));
  const double rarity = verdict::binomial_at_least(count, checks, kError);
  cli::print(fmt::format(
      "nothing changed: {} of {} checks find something, {:g} may; so many or more have chance {:.2g}\n",
      count, checks, kError * checks, rarity));
  return rarity >= kSurprise;
}

/// Compares rows that differ only in their seeds, and adds runs as `compare` does for live nodes.
bool errs_no_more_with_looks(std::uint32_t comparisons) {
  constexpr double kError = 100 * regression::kFalseAlarm;
  const scenario::Scenario scenario = runner::load_text(kSmall, "small.toml", {});
  std::vector<char> alarms(comparisons);
  std::vector<char> extended(comparisons);
  runner::parallel_for(comparisons, 1, [&](std::size_t number) {
    std::vector<compare::Variant> rows(3, {{}, scenario});
    for (std::size_t i = 0; i < rows.size(); ++i)
      rows[i].scenario.seed = 1 + (number * rows.size() + i) * compare::kMaxComparedRuns;
    runner::LocalRunner local(1);
    report::ComparisonResult comparison = {.rows = {}, .stages = compare::kStages};
    for (const runner::Runs& row : compare::run_until_decided(local, rows, {.error = kError}))
      comparison.rows.push_back(
          {.result = {scenario, row.outcome.value(), verdict::evaluate(scenario, row.outcome.value())}});
    compare::set_against(comparison, 0, kError);
    const auto is_worse = [](const report::VariantResult& row) {
      return row.relative && row.relative->is == report::RelativeResult::Status::worse;
    };
    alarms[number] = std::ranges::any_of(comparison.rows, is_worse) ? 1 : 0;
    extended[number] = comparison.rows.front().result.outcome.runs > compare::kFirstStageRuns ? 1 : 0;
  });
  const auto count = static_cast<std::uint64_t>(std::ranges::count(alarms, 1));
  cli::print(
      fmt::format("nothing changed, and runs are added: {} of {} comparisons find something, {:g} may; {} "
                  "took a second look\n",
                  count, comparisons, kError * comparisons, std::ranges::count(extended, 1)));
  return verdict::binomial_at_least(count, comparisons, kError) >= kSurprise;
}

bool finds_what_is_worse(std::uint32_t runs) {
  const scenario::Scenario before = runner::load_text(kCluster, "cluster.toml", {});
  const metrics::Outcome then = outcome_of(before, runs, runner::processors());
  bool right = true;
  for (const auto& [setting, is_worse] : kPlanted) {
    const scenario::Scenario now = runner::load_text(kCluster, "cluster.toml", {setting});
    const std::vector<std::string> found =
        worse(before, then, now, outcome_of(now, runs, runner::processors()), regression::kFalseAlarm);
    const bool wrong = found.empty() == is_worse;
    right &= !wrong;
    cli::print(fmt::format("{:5} {:40} {}\n",
                           wrong      ? "WRONG"
                           : is_worse ? "worse"
                                      : "",
                           setting, fmt::join(found, ", ")));
  }
  return right;
}

}  // namespace

bool run_changes(const Changes& study) {
  bool errs_seldom = errs_no_more(study.checks);
  errs_seldom &= errs_no_more_with_looks(study.checks);
  return finds_what_is_worse(study.runs) && errs_seldom;
}

}  // namespace hearsay::study
