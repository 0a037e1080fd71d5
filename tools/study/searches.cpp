#include "tools/study/searches.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "cli/input/variants.hpp"
#include "cli/input/vary.hpp"
#include "cli/print.hpp"
#include "compare/limit.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "sim/theory/commit_chance.hpp"

namespace hearsay::study {
namespace {

/// How a rate changes along a key. Numbers are in the unit of the key's values.
struct Curve {
  std::string name;
  std::string scenario;
  std::string vary;
  std::string until;
  std::optional<double> breaks_at;  ///< nothing: there is no single breaking point
};

const std::string kFiftyNodes =
    "world = 'sim'\ncluster.nodes = 50\n"
    "fault = [{ name = 'loss', kind = 'drop', probability = 0.5 }]\n";

/// The loss, in percent, up to which 99 % of the versions among 50 nodes commit.
double exact_breaking_point() {
  scenario::Scenario scenario = runner::load_text(kFiftyNodes, "cluster.toml", {});
  double holds = 0;
  double fails = 0.9;
  while (fails - holds > 1e-9) {
    const double middle = (holds + fails) / 2;
    scenario.faults.front().parameters["probability"] = middle;
    (theory::commit_chance(scenario).value_or(0) >= 0.99 ? holds : fails) = middle;
  }
  return 100 * holds;
}

std::vector<Curve> curves() {
  return {
      {"a steady fall", kFiftyNodes, "fault.loss.probability=0..90%:0.09%", "commit_rate >= 99%",
       exact_breaking_point()},
      // Four rounds fit into 8 s with an interval of 1990 ms, but not with 2000 ms, since messages take time.
      {"a jump", "world = 'sim'\ncluster.nodes = 30\n", "gossip.interval=500ms..4000ms:10ms",
       "commit_latency.p90 <= 8s", 1995},
      // With short intervals, the gossip is over when nodes restart after 10 s. With long intervals, it takes
      // too long.
      {"up and down",
       "world = 'sim'\ncluster.nodes = 30\npublish.deadline = '20s'\n"
       "fault = [{ name = 'crash', kind = 'kill', nodes = { count = 6 }, at = '10s', restart_after = '2s', "
       "state = 'keep' }]\n",
       "gossip.interval=100ms..8000ms:100ms", "commit_rate >= 99%", std::nullopt},
  };
}

double processor_seconds() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return static_cast<double>(used.ru_utime.tv_sec) + static_cast<double>(used.ru_utime.tv_usec) / 1e6;
}

/// For each search, the two values between which the condition breaks, the lower one first.
std::vector<std::optional<std::pair<double, double>>> search_along(const Curve& curve,
                                                                   std::uint32_t searches) {
  constexpr std::uint64_t kSeeds = 10'000'000'000;
  runner::LocalRunner local;
  const cli::Axis axis = cli::parse_axis(curve.vary);
  std::vector<compare::Variant> rows =
      cli::variants_of_text(curve.scenario, "cluster.toml", cli::grid({axis}));
  std::vector<std::optional<std::pair<double, double>>> all;
  for (std::uint32_t i = 0; i < searches; ++i) {
    for (compare::Variant& row : rows) row.scenario.seed = 1 + i * kSeeds;
    const report::LimitResult limit =
        compare::search_limit(local, axis.key, rows, {.until = curve.until, .next_fanout = false});
    const auto found = report::breaking(limit.rows);
    all.emplace_back();
    if (found) all.back() = std::minmax({std::stod(found->holds), std::stod(found->fails)});
  }
  return all;
}

/// Whether at most one search in ten misses the true breaking point.
bool study_curve(const Curve& curve, std::uint32_t searches) {
  const double began = processor_seconds();
  std::uint32_t missed = 0;
  std::vector<double> widths;
  for (const auto& found : search_along(curve, searches)) {
    const bool right = found && curve.breaks_at
                           ? found->first <= *curve.breaks_at && *curve.breaks_at <= found->second
                           : found.has_value() == curve.breaks_at.has_value();
    missed += right ? 0 : 1;
    widths.push_back(found ? found->second - found->first : 0);
  }
  std::ranges::sort(widths);
  cli::print(fmt::format(
      "{}, {}: {}\n", curve.name, curve.until,
      curve.breaks_at ? fmt::format("breaks at {:.6g}", *curve.breaks_at) : "has no single breaking point"));
  cli::print(
      fmt::format("  {} of {} searches miss it; the interval is {:.4g} wide at the median, {:.4g} in 19 of "
                  "20, and {:.4g} "
                  "at most; {:.1f} s of one processor each\n",
                  missed, searches, widths[widths.size() / 2], widths[widths.size() * 19 / 20], widths.back(),
                  (processor_seconds() - began) / searches));
  return missed * 10 <= std::max(searches, 20U);
}

}  // namespace

bool run_searches(const Searches& options) {
  bool right = true;
  for (const Curve& curve : curves()) right = study_curve(curve, options.searches) && right;
  return right;
}

}  // namespace hearsay::study
