#pragma once

// The runs of one scenario in `check`, and the rule for how many it gets. They are made in stages. Each stage
// depends only on the scenario's earlier results, so stages of different scenarios can run concurrently.

#include <exception>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compare/check.hpp"

namespace hearsay::compare {

enum class Side : std::uint8_t { older, newer };

/// The total number of runs that each side has after a stage.
struct Stage {
  std::uint32_t older = 0;
  std::uint32_t newer = 0;

  std::uint32_t of(Side side) const { return side == Side::older ? older : newer; }
  friend bool operator==(const Stage&, const Stage&) = default;
};

class CheckedRuns {
 public:
  /// `terms` must outlive this object.
  CheckedRuns(CheckJob work, const CheckTerms& terms);

  // ---- The stages.

  /// Returns the first sample: one pair of two builds, two runs of a program against a baseline, and all runs
  /// of built-in nodes.
  Stage first_stage() const;

  /// Returns the stage that follows the runs so far, or nothing if `check`, their result, is final. The suite
  /// has this many `scenarios`. `builds_differ` says whether a pair has disagreed in any of them.
  std::optional<Stage> next_stage(const report::CheckResult& check, std::size_t scenarios,
                                  bool builds_differ) const;

  /// Returns the most runs that this scenario may get, if all `scenarios` share the budget equally.
  std::uint32_t max_runs(std::size_t scenarios) const;

  /// Whether all pairs agree: both builds have sent the same messages, and no metric of `check` is worse.
  bool pairs_agree(const report::CheckResult& check) const;

  /// Whether `check` fails on a single occurrence, such as a crash, while the older build has too few runs to
  /// rule out the same failure.
  bool older_may_fail_alike(const report::CheckResult& check) const;

  // ---- Adding runs. See stage_runner.hpp.

  /// Returns the scenario for the next runs of a side, without its seed. That of the newer side has limits
  /// that are derived from the old results.
  scenario::Scenario scenario_of(Side side) const;

  /// Adds the next run of a program. Returns false if the stage must end here: the run was interrupted, has
  /// thrown, or was a traffic storm.
  bool add(Side side, runner::Runs run);

  /// Sets all runs of a side of built-in nodes.
  void set_merged(Side side, metrics::Outcome all, Duration spent);
  void set_error(std::exception_ptr thrown) { thrown_ = std::move(thrown); }
  void set_old_results(baseline::BaselineEntry before);

  /// Updates the old results after runs of the older build were added.
  void note_older_runs();

  // ---- The state.

  const CheckJob& work() const { return work_; }
  std::uint32_t runs(Side side) const;
  std::exception_ptr thrown() const { return thrown_; }

  /// Whether there are runs to evaluate.
  bool has_sample() const { return !thrown_ && now_ && (work_.before || work_.is_alone()); }
  bool is_in_real_time() const { return (older_ && older_->lag) || (now_ && now_->lag); }
  const metrics::Outcome& outcome() const { return now_.value(); }
  Duration spent() const { return spent_; }

 private:
  bool has_storm() const;
  bool is_missing_metric(const report::CheckResult& check) const;
  Stage stage_with(std::uint32_t runs) const;
  void take_error(Side side, const std::exception_ptr& thrown);
  void note_lasting_findings(const metrics::Outcome& run);

  CheckJob work_;
  const CheckTerms* terms_;
  std::optional<metrics::Outcome> older_;
  std::optional<metrics::Outcome> now_;
  std::exception_ptr thrown_;
  Duration spent_ = 0;
  // The outlines of the older runs, by their number. They are dropped once a pair has sent different
  // messages.
  std::vector<std::optional<metrics::MessageOutline>> outlines_;
  bool sends_the_same_ = true;
  // The findings, by `checks::stem_of`, that the old runs do not have, and that have outlasted a full
  // recovery period. Later runs wait less for them.
  std::set<std::string> lasting_;
};

}  // namespace hearsay::compare
