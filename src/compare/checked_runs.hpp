#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "compare/check.hpp"

namespace hearsay::compare {

/// The findings that the baseline does not have, and that have outlasted a full recovery period. Each is
/// named by `checks::stem_of`, its signature without the parts that follow-up runs add. Later runs need not
/// wait in full for them.
using LastingFindings = std::set<std::string>;

/// The runs of one scenario in `check`, including those of the older build if there is no baseline. `begin`
/// and `extend_to` return false if they are interrupted; the runs completed so far are kept.
class CheckedRuns {
 public:
  /// `all` has the jobs of the whole command, and `plan`, the progress estimate, has one part for each.
  /// `index` is this scenario's position in both.
  CheckedRuns(runner::Runner& runner, runner::Runner& of_older, const std::vector<CheckJob>& all,
              std::size_t index, const CheckTerms& terms, runner::WorkPlan& plan);

  /// Makes all planned runs (`CheckJob::runs`), which are also called the first runs.
  bool begin();

  /// Makes only `runs` runs, for a first impression. They do not wait the full recovery period for the
  /// findings in `lasting`.
  void run_pilot(std::uint32_t runs, const LastingFindings& lasting);

  /// Makes a single run, which may reveal a crash. That run ends once it has cost as much as ten runs of the
  /// older build.
  void run_single(const LastingFindings& lasting);

  /// Whether the next runs use the full recovery period, and so equal those of `scenario_to_check` without
  /// lasting findings.
  bool waits_in_full() const { return lasting_.empty() && !has_shortened_runs(); }

  /// Supplies runs of the newer side that were started in advance (see runs_ahead.hpp). They are used before
  /// any new run starts.
  void supply(std::vector<runner::Runs> runs) { supplied_ = std::move(runs); }

  /// Adds runs of the older build that were started in advance.
  void add_older(std::vector<runner::Runs> runs);

  /// Makes the next stage (batch) of runs, so that the newer side has at least `min`. If
  /// `older_may_fail_alike`, it runs the older build instead.
  void run_next_stage(const report::CheckResult& check, std::size_t scenarios, std::uint32_t min);

  /// Makes this scenario complete its planned runs, even without any sign of a regression.
  void suspect() { is_suspect_ = true; }

  /// Brings the number of runs up to `runs`, but stops at a traffic storm: a run that is ended for sending 30
  /// times as much as the old runs.
  bool extend_to(std::uint32_t runs);

  /// Returns the most runs that this scenario may get, if all `scenarios` share the budget equally. Runs in
  /// real time are too slow to get more than the default.
  std::uint32_t max_runs(std::size_t scenarios) const;

  /// Returns the total runs of the newer side after the next stage, or 0 if `check` is final.
  std::uint32_t next_stage(const report::CheckResult& check, std::size_t scenarios) const;

  /// Whether `check` fails on a single occurrence, such as a crash, while the older build has too few runs to
  /// rule out the same failure.
  bool older_may_fail_alike(const report::CheckResult& check) const;

  const CheckJob& work() const { return work_; }
  bool has_both_sides() const { return now_.merged && work_.before; }
  bool has_storm() const;
  bool needs_first_runs() const { return outcome().runs < work_.runs && !has_storm(); }

  std::uint32_t older_runs() const { return older_.runs(); }
  std::uint64_t older_work() const { return older_.merged.value().programs.value().work; }

  /// Returns how many runs sent exactly the same messages as the older build's run with the same seed.
  std::uint32_t equal_traces() const;

  /// Whether the program sends several times as much as before, by any measure of its traffic. Its runs are
  /// then correspondingly slower, probably in other scenarios too.
  bool has_become_costly() const;

  const LastingFindings& lasting() const { return lasting_; }
  const metrics::Outcome& outcome() const { return now_.merged.value(); }
  Duration spent() const { return spent_; }

 private:
  struct CompletedRuns {
    std::optional<metrics::Outcome> merged = {};
    /// The digest of each run's messages. Only for programs.
    std::vector<std::optional<Digest>> traces = {};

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
  std::string title_;  // The scenario's name in the progress line.
  const CheckTerms& terms_;
  runner::WorkPlan& plan_;
  std::size_t part_;
  CompletedRuns now_;
  CompletedRuns older_;
  bool is_suspect_ = false;
  std::optional<std::uint64_t> budget_;  // The work limit of each newer run. Set by `run_single`.
  std::vector<runner::Runs> supplied_;
  Duration spent_ = 0;
  LastingFindings lasting_;  // The lasting findings that this scenario's runs have shown.
  // During `run_pilot`: the lasting findings of other scenarios, used in place of `lasting_`.
  const LastingFindings* borrowed_ = nullptr;
};

/// Returns the scenario for the newer side, with two limits derived from the old results: the traffic at
/// which a run is ended as a storm, and a shorter recovery period for the findings in `lasting`.
scenario::Scenario scenario_to_check(const CheckJob& work, const LastingFindings& lasting);

/// Returns a job's title for the progress line, such as "loss (3 of 18)".
std::string title_of_job(const std::vector<CheckJob>& all, std::size_t index);

/// Returns the number of pilot runs, which give a first impression of whether a program has regressed.
std::uint32_t pilot_runs(const CheckJob& work);

/// Registers each scenario's initial runs in the progress plan.
void expect_first_runs(const std::vector<CheckJob>& all, runner::WorkPlan& plan);

/// Whether more runs may still reveal a regression, or hit a fault that has not hit yet.
bool looks_worse(const report::CheckResult& check);

}  // namespace hearsay::compare
