#include "compare/check.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <utility>

#include "compare/check_sides.hpp"
#include "compare/stage_runner.hpp"
#include "regression/unpaired_test.hpp"

namespace hearsay::compare {
namespace {

using regression::Change;

/// The loop that check.hpp describes.
class SuiteCheck {
 public:
  SuiteCheck(runner::Runner& runner, runner::Runner& of_older, const std::vector<CheckJob>& all,
             const CheckTerms& terms, runner::Listener& listener)
      : runner_(runner),
        terms_(terms),
        plan_(listener, all.size()),
        stage_runner_(runner, of_older, plan_, all.size()) {
    for (const CheckJob& work : all) {
      const Stage first = all_.emplace_back(Entry{all_.size(), CheckedRuns(work, terms)}).runs.first_stage();
      const std::uint32_t planned = work.stops_early ? first.newer : work.runs;
      plan_.expect(all_.size() - 1,
                   work.is_missing_baseline() ? 0 : std::uint64_t{planned} * (work.older ? 2 : 1));
      if (work.adds_runs) plan_.set_estimate(runner::EstimateKind::if_unchanged);
    }
  }

  std::vector<CheckJobResult> run() && {
    sample_built_in_nodes();
    while (!runner_.interrupted()) {
      const std::vector<Entry*> order = open_by_priority();
      if (order.empty()) break;
      Entry& first = *order.front();
      if (!is_prepared(first)) prepare(order);
      take_prepared(first);
    }
    if (runner_.interrupted()) keep_prepared_runs();
    std::vector<CheckJobResult> results = final_results();
    fill_cache();
    return results;
  }

 private:
  /// A copy of a scenario's runs that has been advanced by one stage.
  struct Prepared {
    Stage stage;
    CheckedRuns runs;
  };

  struct Entry {
    std::size_t index;
    CheckedRuns runs;
    std::optional<report::CheckResult> check = {};  // The result of `runs`, once they have a sample.
    std::optional<Prepared> prepared = {};
    std::set<std::string> new_in_suite = {};
  };

  // ---- Choosing the next stage.

  std::optional<Stage> next_stage(const Entry& entry) const {
    if (entry.runs.work().is_missing_baseline() || entry.runs.thrown()) return {};
    return entry.check ? entry.runs.next_stage(*entry.check, all_.size(), builds_differ_)
                       : entry.runs.first_stage();
  }

  bool has_proven_regression() const {
    return std::ranges::any_of(all_, [](const Entry& each) {
      return each.check && each.check->verdict == verdict::Verdict::fail &&
             !each.runs.older_may_fail_alike(*each.check);
    });
  }

  /// A failure that only needs older runs to be proven comes first, then the first samples. The other
  /// scenarios are ranked by their strongest evidence of a regression, divided by the work that it took.
  static std::pair<int, double> priority_of(const Entry& entry) {
    if (!entry.check) return {1, 0};
    if (entry.runs.older_may_fail_alike(*entry.check)) return {2, 0};
    double evidence = 0;
    for (const Change& change : entry.check->changes)
      evidence = std::max(evidence, -std::log(change.statistics.score));
    return {0, evidence / static_cast<double>(entry.runs.outcome().programs.value().work + 1)};
  }

  /// Returns the scenarios that need another stage. After a proven regression, only those with a fixed number
  /// of runs do.
  std::vector<Entry*> open_by_priority() {
    const bool is_decided = has_proven_regression();
    std::vector<Entry*> open;
    for (Entry& each : all_)
      if (next_stage(each) && !(is_decided && each.runs.work().adds_runs)) open.push_back(&each);
    std::ranges::stable_sort(open, std::greater(), [](const Entry* each) { return priority_of(*each); });
    return open;
  }

  // ---- Making runs.

  /// Built-in nodes come before any evaluation, since their metrics determine how the false-alarm probability
  /// is divided.
  void sample_built_in_nodes() {
    for (Entry& each : all_) {
      const CheckJob& work = each.runs.work();
      if (work.is_missing_baseline()) continue;
      if (!work.scenario.programs.command.empty()) {
        parts_ += regression::kPartsOfProgram;
      } else if (!runner_.interrupted()) {
        stage_runner_.run({{each.index, &each.runs, each.runs.first_stage()}});
        if (each.runs.has_sample() && work.before)
          parts_ += regression::parts_of_error(work.before->samples, each.runs.outcome());
      }
    }
    for (Entry& each : all_) evaluate(each);
  }

  bool is_prepared(const Entry& entry) const {
    return entry.prepared && entry.prepared->stage == next_stage(entry);
  }

  /// Runs the next stages of the first scenarios in `order`, as many as keep all workers busy. A stage counts
  /// only once its scenario has the highest priority, so the number of workers changes no result.
  void prepare(const std::vector<Entry*>& order) {
    std::vector<PlannedStage> stages;
    std::uint64_t runs = 0;
    for (Entry* const each : order) {
      if (runs >= runner_.workers()) break;
      if (is_prepared(*each)) continue;
      const Stage stage = next_stage(*each).value();
      runs += std::max(stage.older - std::min(stage.older, each->runs.runs(Side::older)),
                       stage.newer - each->runs.runs(Side::newer));
      stages.push_back({each->index, &each->prepared.emplace(Prepared{stage, each->runs}).runs, stage});
    }
    stage_runner_.run(stages);
  }

  /// An interrupted stage that repeats the newer runs may have fewer of them than before. It is then dropped.
  void take_prepared(Entry& entry) {
    CheckedRuns advanced = std::exchange(entry.prepared, {}).value().runs;
    if (runner_.interrupted() && advanced.runs(Side::newer) < entry.runs.runs(Side::newer)) return;
    entry.runs = std::move(advanced);
    evaluate(entry);
    pool_failures();
  }

  void keep_prepared_runs() {
    for (Entry& each : all_)
      if (each.prepared) take_prepared(each);
  }

  /// Makes the planned runs of the older build that the result did not need, so that later checks find them
  /// in the cache.
  void fill_cache() {
    std::vector<PlannedStage> stages;
    for (Entry& each : all_)
      if (each.runs.work().fills_cache && each.runs.work().stops_early)
        stages.push_back({each.index, &each.runs, {.older = each.runs.work().runs}});
    stage_runner_.run(stages);
  }

  // ---- Evaluating.

  void evaluate(Entry& entry, const std::string& why_cut_short = "") {
    const CheckedRuns& runs = entry.runs;
    entry.check.reset();
    if (!runs.has_sample()) return;
    report::CheckResult& check =
        entry.check.emplace(evaluated_check(runs.work(), runs.outcome(), terms_,
                                            {regression::kFalseAlarm / static_cast<double>(parts_),
                                             runs.max_runs(all_.size()), why_cut_short, entry.new_in_suite}));
    check.result.spent = runs.spent();
    check.pairs_agree = runs.pairs_agree(check) && check.result.outcome.programs;
    if (runs.work().stops_early && !check.pairs_agree) {
      builds_differ_ = true;
      plan_.set_estimate(runner::EstimateKind::unknown);
    }
    if (!next_stage(entry)) plan_.finish(entry.index);
  }

  /// A failure may be too rare in one scenario to prove that it is new. Combines the runs of all scenarios of
  /// the same program, and re-evaluates a scenario if together they prove one of its failures new.
  void pool_failures() {
    const auto program_of = [](const Entry& each) {
      return std::pair(each.runs.work().scenario.programs.command, each.runs.work().against);
    };
    for (Entry& entry : all_) {
      if (!entry.check ||
          (entry.new_in_suite.empty() &&
           !std::ranges::contains(entry.check->changes, regression::Reason::new_failure, &Change::reason)))
        continue;
      std::vector<const std::vector<Change>*> suite;
      for (const Entry& other : all_)
        if (other.check && program_of(other) == program_of(entry)) suite.push_back(&other.check->changes);
      const std::set<std::string> proved = regression::new_failures_of_suite(suite);
      if (std::exchange(entry.new_in_suite, proved) != proved) evaluate(entry);
    }
  }

  std::vector<CheckJobResult> final_results() {
    const std::string why = runner_.is_out_of_time() ? "the time of --for ran out"
                            : runner_.interrupted()  ? "the command was interrupted"
                                                     : "another scenario has regressed";
    std::vector<CheckJobResult> results;
    results.reserve(all_.size());
    for (Entry& each : all_) {
      if (each.check && next_stage(each)) evaluate(each, why);
      results.push_back({std::exchange(each.check, {}), each.runs.thrown()});
    }
    return results;
  }

  runner::Runner& runner_;
  const CheckTerms& terms_;
  runner::WorkPlan plan_;
  StageRunner stage_runner_;
  std::vector<Entry> all_;
  std::size_t parts_ = 0;       // The number of shares into which the false-alarm probability is divided.
  bool builds_differ_ = false;  // Whether a pair has disagreed in any scenario.
};

}  // namespace

std::vector<CheckJobResult> check(runner::Runner& runner, const std::vector<CheckJob>& all,
                                  const CheckTerms& terms, runner::Listener& listener,
                                  runner::Runner* of_older) {
  return SuiteCheck(runner, of_older != nullptr ? *of_older : runner, all, terms, listener).run();
}

}  // namespace hearsay::compare
