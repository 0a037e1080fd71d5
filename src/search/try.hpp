#pragma once

// The entry point of `hearsay try`, which finds out which faults a user's program survives. See README.md for
// an overview.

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

  // If neither of the next two is set, the search does the default amount of work for the kind of program.
  bool is_by_clock = false;  ///< Whether the search continues until the runner's time limit (`--for`).
  std::optional<std::uint64_t> rounds = {};  ///< The maximum number of generated runs (`--runs`).

  bool keeps_going = false;  ///< If false, later runs avoid the kinds of fault that an earlier failure needs.

  /// If set, the search makes only this shard's runs. It then throws `CannotRun` if the program has no
  /// virtual time.
  std::optional<Shard> shard = {};
  /// If not empty, the signature of a warning to find. The command then does not stop at failures, and ends
  /// as soon as that warning occurs.
  std::string warning = {};
  /// A checksum of the description, the command and the options that determine which failures a run can show.
  /// It is stored in `record::SearchRecord::conditions`.
  std::string conditions = {};
  std::vector<std::string> only = {};  ///< If not empty, only the tests with these names run.

  bool has(std::string_view test) const { return only.empty() || std::ranges::contains(only, test); }
};

/// The first run with a signature, and the state of shrinking it. Its saved form is a `record::Reproducer`.
struct Counterexample {
  /// The test as it ran. Its work limit is removed, unless the failure is a flood of messages that is too
  /// expensive to shrink.
  Test test;
  /// The signature. If it names only a symptom, the kinds of fault that the failure needs are appended after
  /// shrinking.
  record::CoverageItem bug = {};
  bool names_a_symptom = false;  ///< Whether the signature names only a symptom, which other bugs may share.
  std::optional<Duration> waited = {};  ///< The longest recovery period that the failure has outlasted.
  std::uint64_t work = 0;               ///< The work of the failing run.
  /// The outcome of the failing run. It is released once the failure has been shrunk.
  std::shared_ptr<const metrics::Outcome> outcome = {};
  std::string original = {};  ///< The scenario of the failing run, as TOML.
  bool can_shrink = true;
  bool has_run = true;  ///< False if the cluster did not form, so that the scenario throws `CannotRun`.

  bool is_examined = false;
  std::optional<triage::ShrinkResult> smallest = {};
  triage::ShrinkNotes notes = {};
  std::uint64_t work_left = 0;  ///< The part of the shrinking budget that remains for the report.
  metrics::Finding finding = {};
  std::uint64_t run = 0;  ///< An id that the failures of one run share.
  /// The weakest kinds of fault that still cause the failure, which help to tell whether two failures are one
  /// bug. See mildest_faults.hpp.
  std::optional<checks::FaultKinds> mildest = {};
  bool is_joined = false;  ///< Whether it is a further symptom of an earlier failure.

  /// Returns the signature without its kinds of fault, as a single run reports it.
  std::string symptom() const {
    return names_a_symptom ? std::string(checks::without_kinds(bug.name)) : bug.name;
  }
  bool is_new() const { return bug.of == record::CoverageItem::Category::failure; }
};

/// Receives each change of the search record, and progress reports.
class TryListener : public runner::Listener {
 public:
  /// A run of the given test has shown a signature for the first time. The listener may set the output
  /// directory and the command in the reproducer.
  virtual void found(const record::CoverageItem& /*bug*/, const Test& /*row*/,
                     record::Reproducer& /*example*/) {}

  /// A run was added to the record. `has_news` is true if a fixed test has ended, a new signature has
  /// appeared, or the search is over.
  virtual void recorded(bool /*has_news*/) {}

  /// Makes the final run of a failure's shrunk scenario. An override may record that run. `examined` is
  /// called next.
  virtual metrics::Outcome run_smallest(const scenario::Scenario& scenario, engine::Observer& observer) {
    return runner::run_in_its_world(scenario, observer);
  }

  /// Shrinking has ended. While the returned guard lives, the runner ignores an interruption, so that the
  /// smallest scenario so far can still run.
  virtual std::shared_ptr<void> undisturbed() { return nullptr; }

  /// A new failure has been shrunk. It now has its smallest run and its thresholds (how severe the faults
  /// must be), if any were found.
  virtual void examined(const Counterexample& /*failure*/, record::Reproducer& /*example*/) {}

  /// The kinds of fault were added to this reproducer's signature.
  virtual void renamed(record::Reproducer& /*example*/) {}

  /// A signature has turned out to be a further symptom of an examined failure.
  virtual void joined(record::Reproducer& /*symptom*/, const record::Reproducer& /*failure*/) {}

  /// The program is slow. The argument is a sentence on what the remaining runs will cost.
  virtual void takes_long(const std::string& /*sentence*/) {}

  /// Reports the completed share of the planned work.
  virtual void advanced(double /*share*/) {}

  /// Reports the approximate completed share of shrinking one failure, until `examined` is called.
  virtual void shrinks(double /*share*/) {}
};

/// What this process knows about the search, beyond the saved record.
struct LocalSearchState {
  /// If false, each run takes seconds of real time, and no runs are generated.
  bool has_virtual_time = false;
  std::vector<Counterexample> failures = {};   ///< In the order of their discovery.
  metrics::SearchEffort effort = {};           ///< Counts the runs whose results were used.
  std::map<std::string, Duration> spent = {};  ///< The wall time of each test, by its name.

  /// Returns the first failure that `[[known]]` does not accept, or null.
  Counterexample* first_new();
};

/// Runs the fixed tests, interleaved with generated runs, until the budget is spent or a failure makes
/// further runs pointless. Each run is added to `record` completely or not at all. `record` may hold this
/// shard's results from an earlier start, but no other shard's. Rethrows the exception of a fixed test's run,
/// and throws `InputError` if `plan.only` names a test that this program does not have.
LocalSearchState try_program(runner::Runner& runner, const TryPlan& plan, record::SearchRecord& record,
                             TryListener& listener);

// The work budget for shrinking and explaining one failure.
inline constexpr std::uint64_t kShrinkBudget = 400'000;

/// The minimum number of smaller test cases that shrinking tries, whatever they cost. Saving a large unshrunk
/// run would cost even more.
inline constexpr std::uint32_t kMinCandidates = 40;

/// Shrinks a failure, and adds its smallest run and its thresholds (how severe the faults must be) to
/// `reproducer`. If the budget `work` is 0, it only produces the timeline of the unshrunk run.
void examine(runner::Runner& runner, const ProgramUnderTest& program, Counterexample& failure,
             record::Reproducer& reproducer, TryListener& listener, std::uint64_t work,
             const triage::ShrinkHints& hints = {});

}  // namespace hearsay::search
