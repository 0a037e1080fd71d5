#include "tools/study/programs.hpp"

#include <fmt/format.h>

#include <random>

#include "cli/input/variants.hpp"
#include "cli/print.hpp"
#include "regression/amounts.hpp"
#include "regression/decide.hpp"
#include "regression/unpaired_test.hpp"
#include "runner/parallel_for.hpp"
#include "store/store.hpp"

namespace hearsay::study {
namespace {

using regression::Samples;
using verdict::Verdict;
using Picks = std::vector<std::size_t>;

/// The recorded runs of one build.
struct Pool {
  Samples figures;
  std::vector<std::vector<Duration>> latencies;
};

Pool pool_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  Pool pool = {regression::samples_of(scenario, outcome), std::vector<std::vector<Duration>>(outcome.runs)};
  for (const metrics::VersionRecord& version : outcome.versions)
    pool.latencies[version.run].push_back(version.latency());
  // Rows that cannot differ only cost time.
  std::erase_if(pool.figures.held_bounds,
                [](const auto& each) { return std::ranges::min(each.second) == 1; });
  return pool;
}

/// Returns the pool with every `period`th run changed by a factor: in the metrics with this prefix, or in its
/// latencies.
Pool scaled(Pool pool, std::string_view prefix, std::size_t period, double factor) {
  const auto scale = [factor]<typename Value>(Value& value) {
    if (std::cmp_less(value, kNever)) value = static_cast<Value>(static_cast<double>(value) * factor);
  };
  for (std::size_t run = 0; run < pool.latencies.size(); run += period) {
    for (auto& [name, row] : pool.figures.named)
      if (name.starts_with(prefix)) scale(row[run]);
    if (prefix != "latency") continue;
    std::ranges::for_each(pool.latencies[run], scale);
    scale(pool.figures.slowest[run]);
  }
  return pool;
}

/// Returns the metrics of some runs. With `before`, they are those to compare with it.
Samples figures_of_picks(const Pool& pool, std::span<const std::size_t> picks, const Samples* before) {
  Samples figures = pool.figures;
  const auto pick = [&](Samples::PerRun& row) {
    Samples::PerRun some(picks.size());
    std::ranges::transform(picks, some.begin(), [&](std::size_t run) { return row[run]; });
    row = std::move(some);
  };
  for (Samples::PerRun* row :
       {&figures.committed, &figures.reached, &figures.acknowledged, &figures.sent, &figures.slowest})
    pick(*row);
  for (auto* rows : {&figures.held_bounds, &figures.named, &figures.findings.value()})
    for (auto& [name, row] : *rows) pick(row);
  figures.within.clear();
  figures.pace.clear();
  std::vector<Duration> all;
  for (const std::size_t run : picks) all.append_range(pool.latencies[run]);
  if (all.empty()) return figures;
  std::ranges::sort(all);
  const auto within = [&](double time) {
    Samples::PerRun row;
    for (const std::size_t run : picks)
      row.push_back(figures.versions - static_cast<std::uint64_t>(
                                           std::ranges::count_if(pool.latencies[run], [time](Duration each) {
                                             return static_cast<double>(each) > time;
                                           })));
    return row;
  };
  for (const auto& [name, share] : regression::kLatencyPercentiles) {
    const Duration own = metrics::quantile(all, share);
    if (before == nullptr && own != kNever) figures.pace[name] = {own, within(static_cast<double>(own))};
    if (before == nullptr || !before->pace.contains(name)) continue;
    const auto old = static_cast<double>(before->pace.at(name).latency);
    figures.pace[name] = {own, within(old * regression::kTimeMargin), within(old / regression::kTimeMargin)};
  }
  return figures;
}

/// How a command makes its runs.
struct Design {
  const char* name;
  std::size_t baseline;  ///< 0: both sides grow together.
  std::size_t first;
  std::size_t most;
  std::size_t scenarios = 1;
  bool stops_early = false;  ///< It compares two builds whose pairs never agree.
};

constexpr Design kFullBaseline = {"baseline 200", regression::kMaxRuns, regression::kFirstRuns,
                                  regression::kMaxRuns};
constexpr Design kGate = {"gate", 0, regression::kFirstRuns, regression::kMaxRuns};
constexpr Design kSmallBaseline = {"baseline 50", regression::kFirstRuns, regression::kFirstRuns,
                                   regression::kMaxRuns};
constexpr Design kFolder = {"folder of 12", regression::kFirstRuns, 6, regression::kFirstRuns, 12};

constexpr Design kTwoBuilds = {"two builds, folder of 12", 0, 6, regression::kFirstRuns, 12, true};

struct Drawn {
  Verdict verdict = Verdict::pass;
  std::size_t runs = 0;
};

Drawn draw_check(const Pool& old_pool, const Pool& new_pool, const Design& design, std::mt19937_64& random) {
  const auto draw = [&](const Pool& pool) {
    Picks picks(regression::kMaxRuns);
    for (std::size_t& each : picks) each = random() % pool.latencies.size();
    return picks;
  };
  const Picks old_runs = draw(old_pool);
  const Picks new_runs = draw(new_pool);
  const double error =
      regression::kFalseAlarm / static_cast<double>(regression::kPartsOfProgram * design.scenarios);
  Samples before;
  const auto after = [&](std::size_t runs) {
    return std::min(
        design.stops_early ? regression::runs_after_hint(static_cast<std::uint32_t>(runs)) : 2 * runs,
        runs < design.first ? design.first : design.most);
  };
  for (std::size_t runs = design.stops_early ? 1 : design.first;; runs = after(runs)) {
    const std::size_t wanted = design.baseline == 0 ? runs : design.baseline;
    if (before.runs() != wanted)
      before = figures_of_picks(old_pool, std::span(old_runs).first(wanted), nullptr);
    const auto all = regression::compare_samples(
        before, figures_of_picks(new_pool, std::span(new_runs).first(runs), &before), error,
        design.stops_early ? design.first : 0);
    if (std::ranges::any_of(all, &regression::Change::is_worse)) return {Verdict::fail, runs};
    if (runs < design.first) continue;
    if (runs == design.most || std::ranges::none_of(all, &regression::Change::wants_more_runs))
      return {
          std::ranges::any_of(all, &regression::Change::is_undecided) ? Verdict::inconclusive : Verdict::pass,
          runs};
  }
}

void print_rates(const std::string& name, std::uint32_t checks,
                 const std::function<Drawn(std::mt19937_64&)>& draw) {
  std::vector<Drawn> all(checks);
  runner::parallel_for(checks, 1, [&](std::size_t number) {
    std::mt19937_64 random(number);
    all[number] = draw(random);
  });
  std::size_t runs = 0;
  for (const Drawn& each : all) runs += each.runs;
  cli::print(fmt::format("{:70} of {:5}: {:5} fail, {:4} inconclusive; {:3} runs, at most {}\n", name, checks,
                         std::ranges::count(all, Verdict::fail, &Drawn::verdict),
                         std::ranges::count(all, Verdict::inconclusive, &Drawn::verdict), runs / checks,
                         std::ranges::max(all, {}, &Drawn::runs).runs));
}

void print_change(const std::string& name, const Pool& before, const Pool& now, std::uint32_t checks,
                  std::initializer_list<Design> designs = {kFullBaseline, kGate, kSmallBaseline, kFolder,
                                                           kTwoBuilds}) {
  for (const Design& design : designs)
    print_rates(fmt::format("{}, {}", name, design.name), checks,
                [&](std::mt19937_64& random) { return draw_check(before, now, design, random); });
}

}  // namespace

void run_resampling(const Resampling& study) {
  const std::uint32_t few = study.checks / 10;  // enough for the rates of a real change
  std::vector<Pool> unchanged;
  for (const std::string& path : study.stores) {
    store::Store store(path);
    const auto rows = cli::variants_of_text(store.plan().scenario, store.plan().file, store.plan().rows);
    const auto load = [&](std::size_t row) {
      return pool_of(rows[row].scenario, store.load({&row, 1}).front().outcome);
    };
    const Pool pool = load(0);
    const Pool with_tail = scaled(scaled(pool, "latency", 50, 100), "detection", 50, 100);
    unchanged.insert(unchanged.end(), {pool, with_tail});
    cli::print(fmt::format("\n{}: {} runs, {:.3f} commits in each\n", path, pool.latencies.size(),
                           regression::mean_of_runs(pool.figures.committed)));
    print_change("none", pool, pool, study.checks, {kFullBaseline, kGate, kSmallBaseline});
    print_change("none, 1 run in 50 is 100 times slower", with_tail, with_tail, study.checks,
                 {kFullBaseline});
    print_change("1.5 times the latency", pool, scaled(pool, "latency", 1, 1.5), few);
    print_change("20 times the bytes in 1 run of 8", pool, scaled(pool, "bytes", 8, 20), few);
    if (pool.figures.named.contains("detection"))
      for (const std::size_t period : {1U, 2U, 4U})
        print_change(fmt::format("twice the detection time in 1 run of {}", period), pool,
                     scaled(pool, "detection", period, 2), few, {kFolder, kTwoBuilds});
    for (std::size_t row = 1; row < rows.size(); ++row) {
      const Pool worse = load(row);
      print_change(fmt::format("{}, {:.3f} commits", rows[row].settings.front().value,
                               regression::mean_of_runs(worse.figures.committed)),
                   pool, worse, few);
    }
  }
  for (const Design& design : {kFolder, kTwoBuilds})
    print_rates(fmt::format("\nnone in any scenario, {}", design.name), study.checks,
                [&](std::mt19937_64& random) {
                  Drawn all;
                  for (std::size_t i = 0; i < design.scenarios; ++i) {
                    const Pool& pool = unchanged[i % unchanged.size()];
                    const Drawn one = draw_check(pool, pool, design, random);
                    all = {std::min(all.verdict, one.verdict), all.runs + one.runs};
                  }
                  return all;
                });
}

}  // namespace hearsay::study
