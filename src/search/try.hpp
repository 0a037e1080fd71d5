#pragma once

// Which faults a user's program survives.

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/shard.hpp"
#include "checks/evaluation/fault_kinds.hpp"
#include "runner/progress.hpp"
#include "runner/runner.hpp"
#include "search/suite/test.hpp"
#include "store/record/record.hpp"
#include "triage/shrink.hpp"

namespace hearsay::search {

struct TryPlan {
  ProgramUnderTest program;
  std::uint64_t seed = 1;

  // With neither of these, the search does the usual amount of work for the kind of program.
  bool is_by_clock = false;                  ///< The search goes on until the time of the runner is over.
  std::optional<std::uint64_t> rounds = {};  ///< the most runs of the search

  bool keeps_going = false;  ///< Otherwise, later runs lack the kinds of fault that a failure needs.

  /// The search makes only the runs of this shard. Without virtual time, it then throws CannotRun.
  std::optional<Shard> shard = {};
  /// The signature of a warning. The trial then passes over failures, and ends as soon as that has come.
  std::string warning = {};
  std::string conditions = {};         ///< See record::SearchRecord.
  std::vector<std::string> only = {};  ///< If it is not empty, only the tests with these names run.

  bool has(std::string_view test) const { return only.empty() || std::ranges::contains(only, test); }
};

/// What it takes to examine the first run with a signature. The record has its example.
struct Counterexample {
  Test test;  ///< as it ran, but without a budget, unless it has a flood that is too dear to shrink
  record::CoverageItem bug = {};        ///< Once it is examined, a symptom also has its kinds of fault.
  bool names_a_symptom = false;         ///< so other bugs may have its signature
  std::optional<Duration> waited = {};  ///< the longest quiet time after which it was still there
  std::uint64_t work = 0;               ///< of the run that failed
  std::shared_ptr<const metrics::Outcome> outcome = {};  ///< of that run, until the failure is examined
  std::string original = {};                             ///< The scenario of the run that failed.
  bool can_shrink = true;
  bool has_run = true;  ///< false: the cluster did not form, so the scenario throws CannotRun

  bool is_examined = false;
  std::optional<triage::ShrinkResult> smallest = {};
  triage::ShrinkNotes notes = {};
  std::uint64_t work_left = 0;  ///< What shrinking has left of its budget for the report.
  metrics::Finding finding = {};
  std::uint64_t run = 0;                           ///< The failures of one run have the same number.
  std::optional<checks::FaultKinds> mildest = {};  ///< See mildest_faults.hpp.
  bool is_joined = false;                          ///< An earlier failure stands for this one.

  /// Returns the signature that a single run has.
  std::string symptom() const {
    return names_a_symptom ? std::string(checks::without_kinds(bug.name)) : bug.name;
  }
  bool is_new() const { return bug.of == record::CoverageItem::Category::failure; }
};

/// Hears of each change of the record.
class TryListener : public runner::Listener {
 public:
  /// A run of this row shows a signature for the first time. The listener may say in its example where to
  /// look.
  virtual void found(const record::CoverageItem& /*bug*/, const Test& /*row*/,
                     record::Reproducer& /*example*/) {}

  /// The record has one more run. It `has_news` if a test has ended, a signature has come, or the search is
  /// over.
  virtual void recorded(bool /*has_news*/) {}

  /// Runs the smallest scenario of a failure. An override may record that run. `examined` comes next.
  virtual metrics::Outcome run_smallest(const scenario::Scenario& scenario, engine::Observer& observer) {
    return runner::run_in_its_world(scenario, observer);
  }

  /// Shrinking has ended. After an interruption, the smallest run so far is played while the result lives.
  virtual std::shared_ptr<void> undisturbed() { return nullptr; }

  /// A new failure has got its thresholds and its smallest run, as far as there are any.
  virtual void examined(const Counterexample& /*failure*/, record::Reproducer& /*example*/) {}

  /// The signature of this example has got its kinds of fault.
  virtual void renamed(record::Reproducer& /*example*/) {}

  /// A signature has turned out to be a further symptom of a failure that was examined.
  virtual void joined(record::Reproducer& /*symptom*/, const record::Reproducer& /*failure*/) {}

  /// The program is slow. A sentence says what the other runs will cost.
  virtual void takes_long(const std::string& /*sentence*/) {}

  /// This share of the planned work is done.
  virtual void advanced(double /*share*/) {}

  /// About this share of the shrinking of one failure is done. `examined` ends that.
  virtual void shrinks(double /*share*/) {}
};

/// What this process knows besides the record.
struct LocalSearchState {
  bool has_virtual_time = false;               ///< else each run takes seconds, and there is no search
  std::vector<Counterexample> failures = {};   ///< in the order in which they came
  metrics::SearchEffort effort = {};           ///< It counts the runs whose results were used.
  std::map<std::string, Duration> spent = {};  ///< The wall time of each test, by its name.

  /// The first failure that [[known]] does not accept; null: there is none.
  Counterexample* first_new();
};

/// Runs the program on each fixed row, and searches in between, until the budget is spent, or a new failure
/// needs no fault. It adds each run to the record as a whole, or not at all. The record may have the part of
/// this shard from an earlier start, and no other part. Throws what the run of a fixed row threw, and
/// InputError if `only` names no test of this program.
LocalSearchState try_program(runner::Runner& runner, const TryPlan& plan, record::SearchRecord& record,
                             TryListener& listener);

inline constexpr std::uint64_t kToExamine = 400'000;  // The steps of work to shrink and explain one failure.

/// Shrinking tries so many candidates, whatever they cost. Saving a large run costs even more.
inline constexpr std::uint32_t kMinCandidates = 40;

/// Finds how much a failure takes, and its smallest run. It adds them to the example.
/// Without `work`, it only finds the timeline of the run as it is.
void examine(runner::Runner& runner, const ProgramUnderTest& program, Counterexample& failure,
             record::Reproducer& reproducer, TryListener& listener, std::uint64_t work,
             const triage::ShrinkHints& hints = {});

}  // namespace hearsay::search
