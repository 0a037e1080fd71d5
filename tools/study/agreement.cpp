#include "tools/study/agreement.hpp"

#include <fmt/format.h>

#include <cmath>
#include <cstdio>
#include <filesystem>
#include <optional>

#include "cli/input/load.hpp"
#include "http_nodes/cluster.hpp"
#include "report/metric_cells.hpp"
#include "report/table.hpp"
#include "runner/load.hpp"
#include "tools/study/pair.hpp"

namespace hearsay::study {
namespace {

constexpr double kShares[] = {0.5, 0.9, 0.99};

std::string in_ms(const std::optional<Duration>& span) {
  return span ? fmt::format("{:.1f}", milliseconds(*span)) : "lost";
}

std::vector<std::string> row_of(const metrics::Outcome& outcome) {
  const metrics::Summary summary = metrics::summarize(outcome);
  std::vector<std::string> cells = {outcome.world, fmt::format("{}/{}", summary.committed, summary.published),
                                    fmt::format("{:.1f}%", 100.0 * static_cast<double>(summary.committed) /
                                                               static_cast<double>(summary.published))};
  for (const double share : kShares) cells.push_back(in_ms(metrics::latency(summary, share)));
  cells.push_back(fmt::format("{}", outcome.messages.sent));
  cells.push_back(fmt::format("{:.3f}%", 100 * summary.coverage));
  return cells;
}

/// Says for each quantile how much later versions commit in the live world, and whether that is within 3 ms +
/// 5%.
std::string later(const Pair& pair) {
  const metrics::Summary live = metrics::summarize(pair.live);
  const metrics::Summary sim = metrics::summarize(pair.sim);
  std::string text;
  bool close = true;
  for (const double share : kShares) {
    const auto a = metrics::latency(live, share);
    const auto b = metrics::latency(sim, share);
    close &= a.has_value() == b.has_value();
    if (!a || !b) continue;
    const double more = milliseconds(*a - *b);
    close &= std::abs(more) <= 3 + 0.05 * milliseconds(*b);
    text += fmt::format("{}p{:.0f} {:+.1f} ms", text.empty() ? "" : ", ", 100 * share, more);
  }
  return text + (close ? "; within 3 ms + 5 %" : "; not within 3 ms + 5 %");
}

void print_pair(const Pair& pair, std::uint32_t repeat) {
  using report::Align;
  report::Table table({{"", Align::left},
                       {"committed", Align::right},
                       {"rate", Align::right},
                       {"p50 ms", Align::right},
                       {"p90 ms", Align::right},
                       {"p99 ms", Align::right},
                       {"sent", Align::right},
                       {"coverage", Align::right}});
  for (const metrics::Outcome* outcome : {&pair.live, &pair.sim}) table.add(row_of(*outcome));
  const std::uint64_t seed = pair.scenario.seed;
  fmt::print("\n{}: {} nodes, seeds {}..{}\n{}", pair.scenario.name, pair.scenario.cluster.nodes, seed,
             seed + repeat - 1, table.text("  ", 120));
  fmt::print("  live - sim: {}; live's timers late by p99 {} ms\n", later(pair), in_ms(pair.live.lag->p99));
  fmt::print("  the same nodes learned: {} of {} runs; all counts the same: {}{}\n", pair.same_nodes, repeat,
             pair.same, must_agree(pair.scenario) ? ", and they must be" : "");
  std::fflush(stdout);
}

scenario::Scenario load(const std::string& file) {
  scenario::Scenario scenario = cli::load({file}, {}).front();
  if (!scenario.network.latency)
    scenario.network.latency = DurationModel{.low = kMillisecond, .high = kMillisecond};
  return scenario;
}

/// Prints how much longer than its latency a single message takes if nothing else is sent. Each version
/// commits after one message.
void print_idle() {
  constexpr const char* kIdle =
      "cluster.nodes = 1\ngossip.rounds = 0\n"
      "publish = { versions = 200, interval = \"5ms\", deadline = \"1s\" }\n";
  engine::Observer nobody;
  const metrics::Summary summary =
      metrics::summarize(http_nodes::run(runner::load_text(kIdle, "idle", {}), nobody));
  fmt::print("live's own cost of a message, idle: p50 {:.2f} ms, p99 {:.2f} ms\n",
             milliseconds(metrics::quantile(summary.latencies, 0.5)),
             milliseconds(metrics::quantile(summary.latencies, 0.99)));
  std::fflush(stdout);
}

}  // namespace

std::vector<std::string> default_files() {
  std::vector<std::string> files;
  for (const char* file : {"scenarios/quickstart", "scenarios/loss-30", "scenarios/delay",
                           "scenarios/regions", "tools/study/two-hundred"})
    files.push_back(fmt::format(HEARSAY_SOURCE_DIR "/{}.toml", file));
  return files;
}

bool run_agreement(const Agreement& study) {
  std::vector<scenario::Scenario> scenarios;
  for (const std::string& file : study.files) scenarios.push_back(load(file));
  print_idle();
  bool agreed = true;
  for (const scenario::Scenario& scenario : scenarios) {
    const Pair pair = run_pair(scenario, study.repeat);
    print_pair(pair, study.repeat);
    agreed &= !must_agree(scenario) || pair.same == study.repeat;
  }
  return agreed;
}

}  // namespace hearsay::study
