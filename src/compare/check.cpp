#include "compare/check.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/median.hpp"
#include "compare/check_sides.hpp"
#include "compare/checked_runs.hpp"
#include "compare/runs_ahead.hpp"
#include "regression/unpaired_test.hpp"

namespace hearsay::compare {
namespace {

using regression::Change;

/// How urgently a scenario needs more runs, from least to most.
enum class Suspicion : std::uint8_t { hint, undecided, insufficient_runs, hint_in_few_runs, clearly_worse };

/// Returns how many runs the older build needs: all planned ones (`CheckJob::runs`) if the two builds sent
/// different messages with any seed, and otherwise 0.
std::uint32_t older_runs_to_evaluate(const CheckedRuns& runs) {
  return runs.equal_traces() < runs.outcome().runs ? runs.work().runs : 0;
}

/// Schedules the runs of `check`. Each scenario gets a few runs. Then the one that looks worst gets more,
/// until one fails or all are decided.
class SuiteCheck {
 public:
  SuiteCheck(runner::Runner& runner, runner::Runner& of_older, const std::vector<CheckJob>& all,
             const CheckTerms& terms, runner::Listener& listener)
      : runner_(runner),
        of_older_(of_older),
        all_(all),
        terms_(terms),
        plan_(listener, all.size()),
        checked_(all.size()) {
    for (std::size_t i = 0; i < all.size(); ++i)
      waiting_.try_emplace(i, runner, of_older, all, i, terms, plan_);
  }

  std::vector<CheckJobResult> run() && {
    plan_first_runs();
    run_older(waiting_, [](const CheckedRuns& runs) {
      return runs.work().fills_cache ? runs.work().runs : pilot_runs(runs.work());
    });
    begin();
    if (!has_regression()) run_older(begun_, older_runs_to_evaluate);
    suspect_rare_differences();
    for (const auto& [i, runs] : begun_) evaluate(i);
    pool_failures();
    for (std::optional<std::size_t> next; !runner_.interrupted() && (next = most_urgent());)
      if (!complete_together(*next)) extend(*next, {});
    for (const auto& [i, runs] : begun_)
      if ((is_open(i) && (looks_worse(check_of(i)) || runs.needs_first_runs())) ||
          (runner_.interrupted() && all_[i].stops_early && runs.older_runs() < older_runs_to_evaluate(runs)))
        evaluate(i, runner_.is_out_of_time() ? "the time of --for ran out"
                    : runner_.interrupted()  ? "the command was interrupted"
                                             : "another scenario has regressed");
    return std::move(checked_);
  }

 private:
  const report::CheckResult& check_of(std::size_t i) const { return checked_[i].check.value(); }
  bool is_open(std::size_t i) const {
    return begun_.at(i).next_stage(check_of(i), all_.size()) > 0 && !is_hint_too_expensive(i);
  }
  bool has_change(std::size_t i, const auto& is_it) const {
    return std::ranges::any_of(check_of(i).changes, is_it);
  }

  /// Returns the command of a scenario's program. Scenarios with the same command share what their runs
  /// reveal. An example is a traffic storm: a run that was ended because it sent 30 times as much as the
  /// baseline.
  const std::string& program_of(std::size_t i) const { return all_[i].scenario.programs.command; }

  void plan_first_runs() {
    expect_first_runs(all_, plan_);
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (all_[i].is_missing_baseline()) plan_.finish(i);
    if (std::ranges::any_of(all_, &CheckJob::adds_runs))
      plan_.set_estimate(runner::EstimateKind::if_unchanged);
  }

  /// For each scenario with `stops_early`, brings the older build's runs up to the number that `wanted`
  /// returns, in one parallel batch. An error or a traffic storm cancels the rest of the batch, and the
  /// remaining scenarios then run their older build later, one by one.
  void run_older(std::map<std::size_t, CheckedRuns>& scenarios, const auto& wanted) {
    std::vector<PlannedStage> stages;
    for (const auto& [i, runs] : scenarios)
      if (all_[i].stops_early && runs.older_runs() < wanted(runs))
        stages.push_back({i, all_[i].older.value(), runs.older_runs(), wanted(runs)});
    if (stages.empty()) return;
    run_ahead(of_older_, all_, stages, plan_, [&](std::size_t stage, std::vector<runner::Runs> completed) {
      const std::size_t i = stages[stage].job;
      try {
        scenarios.at(i).add_older(std::move(completed));
      } catch (...) {
        checked_[i].thrown = std::current_exception();
        scenarios.erase(i);
      }
      return true;
    });
  }

  /// If both builds send exactly the same messages in most runs, the change acts only under some faults. Each
  /// scenario in which the messages differ then gets all its planned runs.
  void suspect_rare_differences() {
    std::uint32_t all = 0;
    std::uint32_t equal = 0;
    for (const auto& [i, runs] : begun_) {
      all += all_[i].stops_early ? runs.outcome().runs : 0;
      equal += all_[i].stops_early ? runs.equal_traces() : 0;
    }
    for (auto& [i, runs] : begun_)
      if (2 * equal > all && runs.equal_traces() < runs.outcome().runs) runs.suspect();
  }

  /// Whether a scenario with only weak evidence of a regression has used up its budget. Some faults make each
  /// run many times more expensive, for example through a traffic storm in both builds. Such a scenario gets
  /// twice its planned runs, and then at most the work of `kMaxRuns` runs of the median scenario.
  bool is_hint_too_expensive(std::size_t i) const {
    const CheckedRuns& own = begun_.at(i);
    if (!all_[i].stops_early || own.outcome().runs <= 2 * all_[i].runs ||
        check_of(i).verdict != verdict::Verdict::pass)
      return false;
    std::vector<std::uint64_t> of_one_run;
    for (const auto& [other, runs] : begun_)
      if (all_[other].stops_early) of_one_run.push_back(runs.older_work() / runs.older_runs());
    return own.older_work() > regression::kMaxRuns * upper_median(of_one_run);
  }

  // Whether a scenario begins with pilot runs: a few runs for a first impression, instead of all planned
  // ones.
  bool has_pilot(std::size_t i) const {
    return all_[i].stops_early || (all_.size() > 1 && all_[i].adds_runs && !all_[i].against);
  }

  /// Whether scenario `i` will begin with the normal number of pilot runs and the normal limits, so that they
  /// can be started in advance. That is not so after a regression, or after its program has shown a traffic
  /// storm, much more traffic, or a new finding that outlasted the recovery period.
  bool has_planned_pilot(std::size_t i) {
    const std::string& program = program_of(i);
    return has_pilot(i) && waiting_.contains(i) && waiting_.at(i).work().before && !has_regression() &&
           !storming_.contains(program) && !costly_.contains(program) && lasting_[program].empty();
  }

  void begin() {
    for (std::size_t next = 0; next < all_.size() && !runner_.interrupted();) {
      std::vector<PlannedStage> stages;
      for (std::size_t i = next; i < all_.size() && has_planned_pilot(i); ++i)
        stages.push_back({i, scenario_to_check(waiting_.at(i).work(), {}), 0, pilot_runs(all_[i])});
      if (stages.empty())
        begin(next++, {});
      else
        run_ahead(runner_, all_, stages, plan_,
                  [&](std::size_t /*look*/, std::vector<runner::Runs> completed) {
                    begin(next++, std::move(completed));
                    return !has_expensive_runs_ && next < all_.size() && has_planned_pilot(next);
                  });
      if (std::exchange(has_expensive_runs_, false)) decide_immediately(next - 1);
    }
  }

  /// Decides scenario `i`, whose runs have become expensive, before any other begins. The others would be as
  /// expensive, and if this one has regressed, each of them gets only one run.
  void decide_immediately(std::size_t i) {
    const std::size_t parts = std::exchange(parts_, regression::kPartsOfProgram * all_.size());
    for (evaluate(i); begun_.contains(i) && is_open(i) && !runner_.interrupted();) extend(i, {});
    parts_ = parts;
    if (!has_regression()) storming_.erase(program_of(i));
  }

  /// Makes the initial runs of scenario `i`, starting with those in `completed`. It skips a program that has
  /// had a traffic storm: a storm costs as much as 30 runs, and the command fails anyway.
  void begin(std::size_t i, std::vector<runner::Runs> completed) {
    const std::string& program = program_of(i);
    if (all_[i].is_missing_baseline() || !waiting_.contains(i) || storming_.contains(program))
      return plan_.finish(i);
    try {
      CheckedRuns& runs = waiting_.at(i);
      runs.supply(std::move(completed));
      const bool is_single_run = all_[i].stops_early && has_regression();
      if (is_single_run)
        runs.run_single(lasting_[program]);
      else if (costly_.contains(program) && all_[i].adds_runs)
        runs.run_pilot(1, lasting_[program]);
      else if (has_pilot(i))
        runs.run_pilot(pilot_runs(all_[i]), lasting_[program]);
      else
        runs.begin();
      if (!runs.has_both_sides()) return plan_.finish(i);
      const bool is_costly = runs.has_become_costly();
      has_expensive_runs_ = all_[i].stops_early && !is_single_run && (runs.has_storm() || is_costly);
      if (runs.has_storm()) storming_.insert(program);
      if (is_costly) costly_.insert(program);
      lasting_[program].insert_range(runs.lasting());
      parts_ += regression::parts_of_error(runs.work().before.value().samples, runs.outcome());
      begun_.insert(waiting_.extract(i));
    } catch (...) {
      checked_[i].thrown = std::current_exception();
      plan_.finish(i);
    }
  }

  /// Completes the planned runs of several scenarios in one parallel batch, in the order of their urgency. It
  /// uses each scenario's results only if `most_urgent` still picks that scenario next. Returns false, and
  /// runs nothing, if the runs of `urgent` cannot be started in advance.
  bool complete_together(std::size_t urgent) {
    const auto is_ready = [this](std::size_t i) {
      return has_pilot(i) && !all_[i].stops_early && begun_.at(i).needs_first_runs() &&
             begun_.at(i).waits_in_full();
    };
    if (!is_ready(urgent) || has_regression()) return false;
    std::vector<PlannedStage> stages;
    for (const auto& [i, runs] : begun_)
      if (is_ready(i))
        stages.push_back({i, scenario_to_check(all_[i], {}), runs.outcome().runs, all_[i].runs});
    std::ranges::stable_sort(stages, std::greater(),
                             [this](const PlannedStage& each) { return rank_of(each.job); });
    plan_.set_estimate(runner::EstimateKind::if_unchanged);
    run_ahead(runner_, all_, stages, plan_, [&](std::size_t stage, std::vector<runner::Runs> completed) {
      extend(stages[stage].job, std::move(completed));
      return stage + 1 < stages.size() && most_urgent() == stages[stage + 1].job;
    });
    return true;
  }

  void extend(std::size_t i, std::vector<runner::Runs> completed) {
    try {
      CheckedRuns& runs = begun_.at(i);
      if (has_regression() && runs.needs_first_runs()) --suspects_left_;
      if (has_regression() || !runs.needs_first_runs() || all_[i].stops_early)
        plan_.set_estimate(runner::EstimateKind::unknown);
      runs.supply(std::move(completed));
      runs.run_next_stage(check_of(i), all_.size(), has_regression() ? all_[i].runs : 0);
      evaluate(i);
    } catch (...) {
      checked_[i] = {.thrown = std::current_exception()};
      begun_.erase(i);
    }
    pool_failures();
  }

  void evaluate(std::size_t i, const std::string& why_cut_short = "") {
    const CheckedRuns& runs = begun_.at(i);
    report::CheckResult& check = checked_[i].check.emplace(
        evaluated_check(runs.work(), runs.outcome(), terms_,
                        {regression::kFalseAlarm / static_cast<double>(parts_), runs.max_runs(all_.size()),
                         why_cut_short, new_in_suite_[i]}));
    check.result.spent = runs.spent();
    if (runs.equal_traces() == runs.outcome().runs)
      check.notes.emplace_back("both builds sent the same messages at the same times");
    if (!is_open(i)) plan_.finish(i);
  }

  /// A failure may be too rare in one scenario to prove that it is new. Combines the runs of all scenarios of
  /// the same program, and re-evaluates a scenario if together they prove one of its failures new.
  void pool_failures() {
    if (!std::ranges::all_of(begun_,
                             [this](const auto& each) { return checked_[each.first].check.has_value(); }))
      return;
    for (const auto& [i, runs] : begun_) {
      if (!has_change(i, [](const Change& each) { return each.reason == regression::Reason::new_failure; }))
        continue;
      std::vector<const std::vector<Change>*> suite;
      for (const auto& [other, its_runs] : begun_)
        if (program_of(other) == program_of(i) && all_[other].against == all_[i].against)
          suite.push_back(&check_of(other).changes);
      const std::set<std::string> proved = regression::new_failures_of_suite(suite);
      if (std::exchange(new_in_suite_[i], proved) != proved) evaluate(i);
    }
  }

  // Whether some scenario has definitely regressed, so that the command fails.
  bool has_regression() const {
    return std::ranges::any_of(begun_, [&](const auto& each) {
      return checked_[each.first].check && !is_open(each.first) && has_change(each.first, &Change::is_worse);
    });
  }

  Suspicion suspicion_of(std::size_t i) const {
    const auto loses = [](regression::Strength min) {
      return [min](const Change& each) { return each.statistics.loss >= min; };
    };
    if (has_change(i, loses(regression::Strength::likely))) return Suspicion::clearly_worse;
    const bool is_undecided = regression::verdict_of(check_of(i).changes) != verdict::Verdict::pass;
    if (!begun_.at(i).needs_first_runs() && !all_[i].stops_early)
      return is_undecided ? Suspicion::undecided : Suspicion::hint;
    return is_undecided || has_change(i, loses(regression::Strength::hint)) ? Suspicion::hint_in_few_runs
                                                                            : Suspicion::insufficient_runs;
  }

  /// Returns a scenario's priority for more runs; higher comes first. Among equally suspicious scenarios, the
  /// cheapest wins. With `stops_early`, the number of metrics that look worse ranks before the cost, since in
  /// few runs a single metric often looks worse by chance.
  std::tuple<Suspicion, std::ptrdiff_t, std::int64_t> rank_of(std::size_t i) const {
    const metrics::Outcome& outcome = check_of(i).result.outcome;
    const std::uint64_t work = outcome.programs ? outcome.programs->work : outcome.messages.sent;
    return {suspicion_of(i),
            all_[i].stops_early ? std::ranges::count_if(check_of(i).changes, &Change::wants_more_runs) : 0,
            -static_cast<std::int64_t>(work / outcome.runs)};
  }

  /// Whether a scenario has any evidence that a metric other than traffic is worse. If traffic has regressed
  /// anywhere, improvements count too, since the user must weigh them against that traffic.
  bool has_news_beside_traffic(std::size_t i) const {
    const bool costs_more = std::ranges::any_of(begun_, [this](const auto& each) {
      return has_change(each.first,
                        [](const Change& change) { return change.is_worse() && change.is_any_traffic(); });
    });
    return has_change(i, [&](const Change& each) {
      return !each.is_any_traffic() && (each.status >= regression::Status::undecided ||
                                        each.statistics.loss > regression::Strength::none ||
                                        (costs_more && each.statistics.gain > regression::Strength::none));
    });
  }

  /// Whether scenario `i` deserves more runs although the command already fails. More runs then only help to
  /// explain the regression. A new failure may be its cause, unless another has been proved already.
  bool may_explain(std::size_t i) const {
    const bool has_proved_failure = std::ranges::any_of(begun_, [this](const auto& each) {
      return !is_open(each.first) && has_change(each.first, [](const Change& change) {
        return change.is_worse() && change.kind == regression::Kind::signature;
      });
    });
    if (begun_.at(i).older_may_fail_alike(check_of(i))) return !has_proved_failure;
    // This program sends far more than before. So its runs are slow, and the extra traffic already explains
    // the regression.
    if (costly_.contains(program_of(i))) return false;
    if (begun_.at(i).needs_first_runs()) return suspects_left_ > 0 && has_news_beside_traffic(i);
    return !has_proved_failure && has_change(i, [](const Change& each) {
      return each.reason == regression::Reason::new_failure &&
             each.statistics.loss == regression::Strength::likely;
    });
  }

  std::optional<std::size_t> most_urgent() const {
    const bool has_failed = has_regression();
    std::optional<std::size_t> urgent;
    for (const auto& [i, runs] : begun_)
      if (is_open(i) && (!has_failed || may_explain(i)) && (!urgent || rank_of(i) > rank_of(*urgent)))
        urgent = i;
    return urgent;
  }

  runner::Runner& runner_;
  runner::Runner& of_older_;
  const std::vector<CheckJob>& all_;
  const CheckTerms& terms_;
  runner::WorkPlan plan_;
  std::vector<CheckJobResult> checked_;
  std::map<std::size_t, CheckedRuns> waiting_;  // The scenarios whose newer side has not run yet.
  std::map<std::size_t, CheckedRuns> begun_;
  std::set<std::string> storming_;  // The commands of the programs that have had a traffic storm.
  // The commands of the programs that send far more than before. Their later scenarios begin with one run.
  std::set<std::string> costly_;
  std::map<std::string, LastingFindings> lasting_;
  std::map<std::size_t, std::set<std::string>> new_in_suite_;
  // Whether the scenario that began last has a storm, or sends far more than before.
  bool has_expensive_runs_ = false;
  std::size_t parts_ = 0;  // The number of shares into which the false-alarm probability is divided.
  // How many more suspicious scenarios may complete their planned runs after a regression has been found.
  int suspects_left_ = 2;
};

}  // namespace

std::vector<CheckJobResult> check(runner::Runner& runner, const std::vector<CheckJob>& all,
                                  const CheckTerms& terms, runner::Listener& listener,
                                  runner::Runner* of_older) {
  return SuiteCheck(runner, of_older != nullptr ? *of_older : runner, all, terms, listener).run();
}

}  // namespace hearsay::compare
