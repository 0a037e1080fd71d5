#include "compare/limit_of_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <ranges>

#include "base/errors.hpp"
#include "checks/kinds.hpp"
#include "compare/limit_notes.hpp"
#include "report/compare/cells.hpp"
#include "verdict/verdict_intervals.hpp"

namespace hearsay::compare {
namespace {

class SearchOfRuns {
 public:
  SearchOfRuns(runner::Runner& runner, const std::vector<Variant>& variants, const SearchOptions& options,
               runner::Listener& listener)
      : runner_(runner),
        variants_(variants),
        options_(options),
        plan_(listener, 1, runner::EstimateKind::at_most),
        last_(variants.size() - 1) {
    plan_.expect(0, kRunsOfASearch);
  }

  /// Runs the search. Returns false if it was interrupted.
  bool run() {
    constexpr std::size_t kParts = 4;
    for (std::size_t i = 0; i <= kParts; ++i)
      if (const std::size_t row = i * last_ / kParts; !tried_.contains(row) && !add_runs(row)) return false;
    for (std::optional<std::size_t> row = next(); row && runs_ < kRunsOfASearch; row = next())
      if (!add_runs(*row)) return false;
    return true;
  }

  std::vector<report::LimitRow> rows() const {
    const auto all = std::views::values(tried_);
    return {all.begin(), all.end()};
  }

 private:
  bool needs_runs(std::size_t row) const {
    const report::LimitRow& tried = tried_.at(row);
    return tried.verdict == verdict::Verdict::pass && tried.runs < kRunsToHold;
  }

  /// Returns the row to run next, or nothing if the search is complete.
  std::optional<std::size_t> next() const {
    // The search ends once the value that holds and the value that fails are at most 1/`kFineness` of the
    // range apart: 4 percentage points of 0..90%.
    constexpr std::size_t kFineness = 23;
    std::vector<std::size_t> indices;
    indices.reserve(tried_.size());
    for (const auto& [row, tried] : tried_) indices.push_back(row);
    const std::vector<verdict::VerdictInterval> all = report::verdict_intervals(rows()).all;
    if (all.size() == 2) {
      const std::size_t low = indices[all.front().last];
      const std::size_t high = indices[all.back().first];
      if (high - low > std::max<std::size_t>(last_ / kFineness, 1) && !tried_.contains((low + high) / 2))
        return (low + high) / 2;
    }
    for (const verdict::VerdictInterval& interval : all) {
      if ((all.size() == 1 || &interval != &all.back()) && needs_runs(indices[interval.last]))
        return indices[interval.last];
      if ((all.size() == 1 || &interval != &all.front()) && needs_runs(indices[interval.first]))
        return indices[interval.first];
    }
    return {};
  }

  /// Adds a batch of runs to a row, and returns false if interrupted. Each row uses different seeds, so that
  /// chance does not affect all rows in the same way.
  bool add_runs(std::size_t row) {
    constexpr std::uint64_t kSeeds = 1'000'000;
    constexpr std::uint64_t kBatchSize = 4;
    const Setting& setting = variants_[row].settings.front();
    report::LimitRow tried = tried_.contains(row) ? tried_.at(row) : report::LimitRow{setting.value};
    scenario::Scenario scenario = expecting_only(options_.until, variants_[row].scenario);
    scenario.seed += row * kSeeds + tried.runs;
    runner::Progress progress(plan_, 0, kBatchSize, report::named(setting.key, setting.value));
    const auto outcome = runner::run_merged(runner_, scenario, kBatchSize, progress);
    if (!outcome) return false;
    const auto count = [&](verdict::Verdict min) {
      const auto held =
          verdict::runs_that_hold(scenario, 0, *outcome, min).value_or(std::vector<std::uint64_t>());
      return std::accumulate(held.begin(), held.end(), std::uint64_t{0});
    };
    runs_ += kBatchSize;
    add_batch(variants_[row].scenario, *outcome, tried);
    tried.held += count(verdict::Verdict::pass);
    const checks::MetricSpec* metric = scenario.expectations.front().condition.spec;
    const auto per =
        metric != nullptr && outcome->programs ? outcome->programs->stats_of(metric->per) : std::nullopt;
    tried.watched += per ? per->sum : outcome->duration;
    if (count(verdict::Verdict::inconclusive) < kBatchSize)
      tried.verdict = verdict::Verdict::fail;
    else if (tried.held > 0)
      tried.verdict = verdict::Verdict::pass;
    else if (tried_.empty())
      throw InputError(fmt::format("--until: no run shows that metric: {}",
                                   verdict::evaluate(scenario, *outcome).expectations.front().why));
    tried_.insert_or_assign(row, tried);
    return true;
  }

  runner::Runner& runner_;
  const std::vector<Variant>& variants_;
  const SearchOptions& options_;
  runner::WorkPlan plan_;
  std::size_t last_;
  std::map<std::size_t, report::LimitRow> tried_;
  std::uint32_t runs_ = 0;
};

}  // namespace

scenario::Scenario expecting_only(const std::string& until, scenario::Scenario scenario) {
  scenario.expectations = {
      scenario::expectation_that(until, {"--until", 1, 1}, names(scenario.faults), checks::metric_specs())};
  return scenario;
}

void search_runs(runner::Runner& runner, const std::vector<Variant>& variants, const SearchOptions& options,
                 runner::Listener& listener, report::LimitResult& limit) {
  SearchOfRuns search(runner, variants, options, listener);
  limit.of_runs = true;
  limit.interrupted = !search.run();
  limit.rows = search.rows();
}

}  // namespace hearsay::compare
