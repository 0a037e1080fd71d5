#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "compare/check.hpp"

namespace hearsay::compare {

/// The stems of the signatures that have outlasted a full wait, and are new to their baseline.
using LastingFindings = std::set<std::string>;

/// The runs of one scenario, and those of the older program if there is no baseline. `begin` and `extend_to`
/// return false if they are interrupted. The whole runs so far stay.
class CheckedRuns {
 public:
  /// The plan has one part for each scenario.
  CheckedRuns(runner::Runner& runner, runner::Runner& of_older, const std::vector<CheckJob>& all,
              std::size_t index, const CheckTerms& terms, runner::WorkPlan& plan);

  /// Makes the first runs.
  bool begin();

  /// Makes only a few of them. These do not wait in full for what `lasting` has.
  void scout(std::uint32_t runs, const LastingFindings& lasting);

  /// Makes one run that may show a crash. It ends once it has cost as much as ten runs of the older build.
  void glance(const LastingFindings& lasting);

  /// Whether its next runs are those of `scenario_to_check` without lasting findings.
  bool waits_in_full() const { return lasting_.empty() && !has_shortened_runs(); }

  /// Takes its next runs, which were made ahead. The next function that runs uses them first.
  void supply(std::vector<runner::Runs> runs) { supplied_ = std::move(runs); }

  /// Takes the next runs of the older build, which were made ahead.
  void add_older(std::vector<runner::Runs> runs);

  /// Makes the runs that `next_stage` asks for, but at least so many of the newer side.
  void go_on(const report::CheckResult& check, std::size_t scenarios, std::uint32_t min);

  /// It gets all its first runs, also without a hint.
  void suspect() { is_suspect_ = true; }

  /// No run follows a traffic storm.
  bool extend_to(std::uint32_t runs);

  /// Each of so many `scenarios` gets an equal part of the budget. Runs in real time are too slow for that.
  std::uint32_t max_runs(std::size_t scenarios) const;

  /// Returns the runs of the newer side at the next look, or 0 if the check has its verdict.
  std::uint32_t next_stage(const report::CheckResult& check, std::size_t scenarios) const;

  /// One run proves a failure to be new only if the older build has had its chance to show it.
  bool older_may_fail_alike(const report::CheckResult& check) const;

  const CheckJob& work() const { return work_; }
  bool has_both_sides() const { return now_.merged && work_.before; }
  bool has_storm() const;
  bool needs_first_runs() const { return outcome().runs < work_.runs && !has_storm(); }

  std::uint32_t older_runs() const { return older_.runs(); }
  std::uint64_t older_work() const { return older_.merged.value().programs.value().work; }

  /// Returns how many runs have the same trace as the older build with their seed.
  std::uint32_t equal_traces() const;

  /// Whether a program sends several times as much as before, by any measure of its traffic. That makes its
  /// runs as much slower, in this scenario or in another.
  bool has_become_costly() const;

  const LastingFindings& lasting() const { return lasting_; }
  const metrics::Outcome& outcome() const { return now_.merged.value(); }
  Duration spent() const { return spent_; }

 private:
  struct CompletedRuns {
    std::optional<metrics::Outcome> merged = {};
    std::vector<std::optional<Digest>> traces = {};  ///< Only programs have these.

    std::uint32_t runs() const { return merged ? merged->runs : 0; }
  };

  struct Side {
    scenario::Scenario scenario;
    CompletedRuns* completed;
  };

  bool is_missing_metric(const report::CheckResult& check) const;
  std::uint32_t older_runs_of_equal_cost(std::uint32_t runs) const;
  void run_older(std::uint32_t runs);
  void note_older_runs();
  void run_programs(std::uint32_t runs);
  void run_in_turns(const std::vector<Side>& sides, std::uint32_t runs);
  void run_newer(std::uint32_t runs);
  void run_with_limits(std::uint32_t runs, const LastingFindings& lasting);
  bool add_run(CompletedRuns& completed, runner::Runs run);
  bool has_shortened_runs() const;
  void note_lasting_findings();

  runner::Runner& runner_;
  runner::Runner& of_older_;
  CheckJob work_;
  std::string title_;  // in the line of progress
  const CheckTerms& terms_;
  runner::WorkPlan& plan_;
  std::size_t part_;
  CompletedRuns now_;
  CompletedRuns older_;
  bool is_suspect_ = false;
  std::optional<std::uint64_t> budget_;  // of each newer run, after a glance
  std::vector<runner::Runs> supplied_;
  Duration spent_ = 0;
  LastingFindings lasting_;                    // Runs of this scenario have shown them.
  const LastingFindings* borrowed_ = nullptr;  // It stands in for those while it scouts.
};

/// Returns the scenario of the newer side, with the limits that its baseline gives.
scenario::Scenario scenario_to_check(const CheckJob& work, const LastingFindings& lasting);

/// Returns "loss (3 of 18)", for the line of progress.
std::string title_of_job(const std::vector<CheckJob>& all, std::size_t index);

/// So many runs of a program show whether it looks worse.
std::uint32_t scouting_runs(const CheckJob& work);

/// Gives the part of each scenario its first runs.
void expect_first_runs(const std::vector<CheckJob>& all, runner::WorkPlan& plan);

/// Whether the check may still fail with more runs.
bool looks_worse(const report::CheckResult& check);

}  // namespace hearsay::compare
